package dev.cairn.store.peer;

import dev.cairn.engine.replicated.Region;
import dev.cairn.multiraft.transport.ReceivedSnapshot;
import dev.cairn.store.region.LocalPeerState;
import org.jspecify.annotations.Nullable;

/// The lifecycle state of an open peer.
///
/// ```
/// Running          -> SnapshotAccepted  the snapshot's range is claimed; Raft decides next
/// SnapshotAccepted -> Running           Raft does not need the snapshot
/// SnapshotAccepted -> ApplyingSnapshot
/// ApplyingSnapshot -> ApplyingSnapshot  a request to stop is deferred
/// ApplyingSnapshot -> Running           the snapshot is durable
/// Running          -> Stopped           a merge, a snapshot or a split takes over the range
/// Running          -> Destroying        the peer was removed from its Region
/// Running          -> Stalled           an entry needs data in a corrupt file
/// Stalled          -> Destroying        the peer was removed from its Region
/// ```

public sealed interface PeerLifecycle {
  /// The peer takes part in Raft. It may still be uninitialized.
  record Running() implements PeerLifecycle {}

  /// The peer has claimed the range of a received snapshot. This state ends within the same Raft
  /// step, so no other message is handled in it.
  record SnapshotAccepted(ReceivedSnapshot files) implements PeerLifecycle {}

  /// Another thread is installing a snapshot, which cannot be interrupted.
  ///
  /// @param incoming the peer's state afterwards
  /// @param destroyAfter if not null, the peer is then destroyed with this Region as its tombstone
  /// @param yieldAfter whether the peer then yields to the snapshot of a merge target
  record ApplyingSnapshot(
      LocalPeerState incoming, @Nullable Region destroyAfter, boolean yieldAfter)
      implements PeerLifecycle {}

  /// The peer serves nothing and has left Raft. Another peer takes over its range.
  record Stopped() implements PeerLifecycle {}

  /// The peer cannot apply its log. It serves nothing and has left Raft, but keeps its data.
  record Stalled() implements PeerLifecycle {}

  /// The peer has stopped, and deletes its data once all committed entries are applied.
  ///
  /// @param last the newest known epoch and members, for the tombstone
  record Destroying(Region last) implements PeerLifecycle {}

  /// Whether the table above has this transition.
  default boolean allows(PeerLifecycle next) {
    return switch (this) {
      case Running _ -> next instanceof SnapshotAccepted || next.isStopped();
      case SnapshotAccepted _, ApplyingSnapshot _ ->
          next instanceof Running || next instanceof ApplyingSnapshot;
      case Stalled _ -> next instanceof Destroying;
      case Stopped _, Destroying _ -> false;
    };
  }

  /// Whether the peer has left Raft for good.
  default boolean isStopped() {
    return this instanceof Stopped || this instanceof Stalled || this instanceof Destroying;
  }
}
