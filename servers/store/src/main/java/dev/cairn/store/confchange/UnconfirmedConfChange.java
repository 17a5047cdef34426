package dev.cairn.store.confchange;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import java.util.ArrayList;
import java.util.List;

/// Tracks a conf change that the leader has applied, in this term or earlier, until a quorum
/// durably knows that it is committed. Nothing may act on it before: if PD released a removed
/// peer's store or that peer deleted its data, and the leader then failed, the remaining peers
/// would still need its vote.
///
/// Thread: the peer's poller.
final class UnconfirmedConfChange {
  private final List<Peer> removedPeers = new ArrayList<>();
  private boolean unconfirmed = true;

  /// Records a conf change that the leader `self` has applied.
  void onApplied(Region before, Region after, long self) {
    unconfirmed = true;
    for (var peer : before.peers()) {
      if (peer.id() != self && after.peer(peer.id()) == null) {
        removedPeers.add(peer);
      }
    }
  }

  boolean isUnconfirmed() {
    return unconfirmed;
  }

  /// Records that a quorum knows of the commit. Returns the removed peers, which may now be
  /// notified.
  List<Peer> confirm() {
    var removed = List.copyOf(removedPeers);
    removedPeers.clear();
    unconfirmed = false;
    return removed;
  }

  /// Called on a leader change. If this peer leads again, it may be the only one to know of a conf
  /// change that it applied, so a new confirmation is needed.
  void reset() {
    unconfirmed = true;
    removedPeers.clear();
  }
}
