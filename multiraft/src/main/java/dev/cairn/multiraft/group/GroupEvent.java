package dev.cairn.multiraft.group;

import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.raft.SnapshotStatus;
import dev.cairn.raft.log.Entry;
import dev.cairn.raft.log.SnapshotMeta;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// An input for a group's Raft node, from the network, the log writer or the apply worker.

public sealed interface GroupEvent {
  /// A Raft message from another peer.
  record FromPeer(GroupMessage.OfRaft message) implements GroupEvent {}

  /// A message of the hibernation protocol.
  record Hibernate(GroupMessage.Hibernate message) implements GroupEvent {}

  /// A store with a peer of the group is unresponsive or removed, so the group must wake up.
  ///
  /// @param isTimedOut whether the store has sent nothing for an election timeout. It is evaluated
  ///   on delivery, because messages from the store may be ahead of this event in the mailbox.
  record StoreUnresponsive(long store, BooleanSupplier isTimedOut) implements GroupEvent {}

  /// The connection to a store is broken, and the store has been silent for `steps` times `step`.
  /// Repeated after each step.
  ///
  /// @param isStillSilent evaluated on delivery, because messages from the store may be ahead of
  ///   this event in the mailbox
  record StoreDisconnected(long store, int steps, Duration step, BooleanSupplier isStillSilent)
      implements GroupEvent {
    /// For how many whole steps a lease of that length has certainly been over; negative if it may
    /// still be valid. An eighth is added to the lease for clock drift.
    public long stepsAfterLease(int leaseMillis) {
      long leaseNanos = TimeUnit.MILLISECONDS.toNanos(leaseMillis);
      return steps - Math.ceilDiv(leaseNanos + leaseNanos / 8, step.toNanos());
    }
  }

  /// The writes of the node's outputs up to this number are durable; 0 for a write of the state
  /// machine.
  record Persisted(long output) implements GroupEvent {}

  /// The applied index has advanced.
  record Applied() implements GroupEvent {}

  /// Entries that the leader of `term` needs for a follower have been read from the disk.
  record Prefetched(long term, List<Entry> entries) implements GroupEvent {}

  /// A snapshot's data is installed and durable.
  record Installed(SnapshotMeta meta) implements GroupEvent {}

  /// The result of sending a snapshot to a peer.
  record SnapshotSent(long peer, SnapshotStatus status) implements GroupEvent {}

  /// A message to the peer could not be delivered.
  record Unreachable(long peer) implements GroupEvent {}

  /// The peer's store was removed and will never answer. Each new leader must be told again.
  record StoreRemoved(long peer) implements GroupEvent {}
}
