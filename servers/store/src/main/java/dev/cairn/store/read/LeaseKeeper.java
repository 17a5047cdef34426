package dev.cairn.store.read;

import dev.cairn.multiraft.group.Group;
import dev.cairn.multiraft.group.Lease;
import dev.cairn.store.peer.LocalPeer;

/// Renews a leader's lease when a quorum responds, and expires it on a change of role or term.
///
/// Thread: the peer's poller.

public final class LeaseKeeper {
  private final Group group;
  private final Lease lease;
  private long term;

  /// The index of the leader's first entry in `term`; 0 if this peer is not the leader.
  private long termStartIndex;

  public LeaseKeeper(LocalPeer peer) {
    this.group = peer.group();
    this.lease = peer.lease();
  }

  public void onNotLeader() {
    lease.expire();
    termStartIndex = 0;
  }

  /// Called while this peer is the leader; returns whether it has only just been elected.
  public boolean onLeader() {
    if (termStartIndex != 0 && term == group.term()) {
      return false;
    }
    term = group.term();
    termStartIndex = group.status().lastIndex();
    lease.expire();
    return true;
  }

  public void onQuorumResponse(long sentAtNanos) {
    // Until an entry of its own term is applied, a new leader may lack acknowledged writes.
    if (group.leaseAllowed() && termStartIndex > 0 && group.applied() >= termStartIndex) {
      lease.renew(sentAtNanos);
    }
  }
}
