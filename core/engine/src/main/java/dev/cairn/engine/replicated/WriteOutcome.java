package dev.cairn.engine.replicated;

import org.jspecify.annotations.Nullable;

/// The result of a write.
public sealed interface WriteOutcome {
  /// Committed by a quorum and applied here.
  record Applied() implements WriteOutcome {
    /// The singleton.
    public static final Applied INSTANCE = new Applied();
  }

  /// The result of a committed compare-and-swap: whether it swapped, and the user's previous value
  /// (null if absent).
  @SuppressWarnings("ArrayRecordComponent") // only copied into a response
  record Swapped(boolean swapped, byte @Nullable [] previous) implements WriteOutcome {}

  /// The write failed. The error determines whether it may still have happened.
  record Refused(RegionError error) implements WriteOutcome {}
}
