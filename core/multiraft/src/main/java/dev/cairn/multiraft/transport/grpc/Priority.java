package dev.cairn.multiraft.transport.grpc;

import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.raft.Message;

/// The classes of traffic to another store, most urgent first. [#CONTROL] always goes first. The
/// others share a congested link by weight, so none starves.
enum Priority {
  /// Votes, heartbeats, replies and other small messages. Exempt from the bandwidth limit.
  CONTROL(0),
  /// Entries that are not committed yet.
  APPEND(16),
  /// Resolved timestamps for stale reads.
  RESOLVED_TS(4),
  /// Committed entries for a follower that lags.
  CATCH_UP(2),
  /// Snapshot chunks.
  SNAPSHOT(1);

  private final int weight;

  Priority(int weight) {
    this.weight = weight;
  }

  /// The virtual time that sending `bytes` takes.
  long cost(long bytes) {
    return weight == 0 ? 0 : bytes * APPEND.weight / weight;
  }

  static Priority of(GroupMessage message) {
    if (message instanceof GroupMessage.OfRaft raft
        && raft.message() instanceof Message.Append append) {
      var entries = append.entries();
      return !entries.isEmpty() && entries.getLast().index() <= append.commit() ? CATCH_UP : APPEND;
    }
    return message instanceof GroupMessage.ResolvedTs ? RESOLVED_TS : CONTROL;
  }
}
