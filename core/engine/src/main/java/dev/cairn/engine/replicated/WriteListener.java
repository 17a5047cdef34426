package dev.cairn.engine.replicated;

import java.util.function.Consumer;

/// Receives the outcome of a write, on a store thread that it must not block.
@FunctionalInterface
public interface WriteListener extends Consumer<WriteOutcome> {
  /// The write is in the leader's log and will be applied, unless the leader fails before
  /// replicating it or the Region changes. Called before the outcome, if at all.
  default void proposed() {}
}
