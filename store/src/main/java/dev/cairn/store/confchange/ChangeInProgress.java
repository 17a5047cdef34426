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
final class ChangeInProgress {
  private final List<Peer> dismissed = new ArrayList<>();
  private boolean open = true;

  /// Records a conf change that the leader `self` has applied.
  void applied(Region before, Region after, long self) {
    open = true;
    for (var peer : before.peers()) {
      if (peer.id() != self && after.peer(peer.id()) == null) {
        dismissed.add(peer);
      }
    }
  }

  boolean isOpen() {
    return open;
  }

  /// Records that a quorum knows of the commit. Returns the removed peers, which may now be
  /// notified.
  List<Peer> settle() {
    var told = List.copyOf(dismissed);
    dismissed.clear();
    open = false;
    return told;
  }

  /// Called on a leader change. If this peer leads again, it may be the only one to know of a conf
  /// change that it applied, so a new confirmation is needed.
  void forget() {
    open = true;
    dismissed.clear();
  }
}
