package dev.cairn.store.message;

import dev.cairn.engine.replicated.Region;
import dev.cairn.store.command.ChangePeers;
import dev.cairn.store.region.LocalPeerState;
import org.jspecify.annotations.Nullable;

/// The result of an entry that the peer's poller must act on. Apply does not wait for that.

public sealed interface ApplyResult {
  /// A conf change has taken effect.
  ///
  /// @param change null if the entry left a joint configuration
  record ConfChanged(@Nullable ChangePeers change, Region region) implements ApplyResult {}

  /// A conf change was stale and had no effect. Raft must be told nevertheless.
  record ConfChangeRejected() implements ApplyResult {}

  /// The split at this log position was stale and had no effect.
  record SplitRejected(long index, long term) implements ApplyResult {}

  /// The merge of this Region into another was rolled back.
  record MergeRolledBack(LocalPeerState state) implements ApplyResult {}

  /// The log may be truncated up to `index`, once that is durable in the engine.
  record Compacted(long index) implements ApplyResult {}
}
