package dev.cairn.pd.metadata.raft;

import dev.cairn.multiraft.group.Group;
import dev.cairn.raft.PeerStatus;
import java.util.Comparator;

/// Transfers leadership to another member, retrying until one takes over. A transfer is never
/// abandoned: a transferee may campaign at any later time, so this term can never hold a lease
/// again.
///
/// Thread: the group's poller.
final class LeaderTransferDriver {
  private final Group group;
  private final MemberLivenessTracker liveness;
  private long transferee;

  LeaderTransferDriver(Group group, MemberLivenessTracker liveness) {
    this.group = group;
    this.liveness = liveness;
  }

  boolean isInProgress() {
    return transferee != 0;
  }

  /// Starts a transfer to `preferred` if it is a live voter. Otherwise picks the live voter with
  /// the most complete log, avoiding the previous transferee. Returns false if there is none.
  boolean start(long preferred) {
    if (!group.isLeader()) {
      return false;
    }
    long previous = transferee;
    var next =
        group.status().peers().stream()
            .filter(peer -> peer.peer() != group.self().id() && !peer.learner())
            .filter(peer -> liveness.isAlive(peer.peer()))
            .max(
                Comparator.<PeerStatus>comparingInt(peer -> peer.peer() == preferred ? 1 : 0)
                    .thenComparingInt(peer -> peer.peer() == previous ? 0 : 1)
                    .thenComparingLong(PeerStatus::match));
    next.ifPresent(peer -> {
      transferee = peer.peer();
      group.transferLeader(transferee);
    });
    return next.isPresent();
  }

  /// Retries, preferably with another member, if the transfer timed out.
  void tick() {
    if (isInProgress() && group.status().transferTarget() == 0) {
      start(0);
    }
  }

  /// Called on losing leadership.
  void reset() {
    transferee = 0;
  }
}
