package dev.cairn.multiraft.group;

import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.raft.SnapshotStatus;
import dev.cairn.raft.log.Entry;
import dev.cairn.raft.log.SnapshotMeta;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;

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

  /// A store has been silent for at least `steps` times `step`. Repeated after each step.
  ///
  /// @param stepsMin the silence before which it is not given up, however short its lease
  /// @param isStillSilent evaluated on delivery, because messages from the store may be ahead of
  ///   this event in the mailbox
  record StoreSilent(
      long store, int steps, int stepsMin, Duration step, BooleanSupplier isStillSilent)
      implements GroupEvent {
    /// For how many whole steps a store with a lease of that length has been given up; negative if
    /// it is not yet. Its lease is then certainly over.
    public long stepsAfterLease(int leaseMillis) {
      long leaseSteps = Math.ceilDiv(LeasePromise.withDrift(leaseMillis), step.toNanos());
      return steps - Math.max(stepsMin, leaseSteps);
    }
  }

  /// So many stores are silent that a leader here has no quorum.
  ///
  /// @param isStoreSilent evaluated on delivery
  record QuorumSilent(LongPredicate isStoreSilent) implements GroupEvent {}

  /// The lease of this heartbeat is durable, so the heartbeat may be answered.
  record LeaseRecorded(GroupMessage.OfRaft heartbeat) implements GroupEvent {}

  /// The writes of the node's outputs up to this number are durable; 0 for a write of the state
  /// machine.
  ///
  /// @param urgentFromCommit nothing waits for this event until the commit index has reached this
  record Persisted(long output, long urgentFromCommit) implements GroupEvent {}

  /// The [ProposalPacer] no longer holds this group's writes.
  record MayPropose() implements GroupEvent {}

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
