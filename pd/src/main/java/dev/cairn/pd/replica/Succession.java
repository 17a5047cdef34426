package dev.cairn.pd.replica;

import dev.cairn.multiraft.group.Group;
import dev.cairn.raft.PeerStatus;
import java.util.Comparator;

/// Transfers leadership to another member, retrying until one takes over. A transfer is never
/// abandoned: a transferee may campaign at any later time, so this term can never hold a lease
/// again.
///
/// Thread: the group's poller.
final class Succession {
  private final Group group;
  private final Attendance attendance;
  private long heir;

  Succession(Group group, Attendance attendance) {
    this.group = group;
    this.attendance = attendance;
  }

  boolean isUnderWay() {
    return heir != 0;
  }

  /// Starts a transfer to `wanted` if it is a live voter. Otherwise picks the live voter with the
  /// most complete log, avoiding the previous transferee. Returns false if there is none.
  boolean begin(long wanted) {
    if (!group.isLeader()) {
      return false;
    }
    long last = heir;
    var next =
        group.status().peers().stream()
            .filter(peer -> peer.peer() != group.self().id() && !peer.learner())
            .filter(peer -> attendance.isAlive(peer.peer()))
            .max(
                Comparator.<PeerStatus>comparingInt(peer -> peer.peer() == wanted ? 1 : 0)
                    .thenComparingInt(peer -> peer.peer() == last ? 0 : 1)
                    .thenComparingLong(PeerStatus::match));
    next.ifPresent(peer -> {
      heir = peer.peer();
      group.transferLeader(heir);
    });
    return next.isPresent();
  }

  /// Retries, preferably with another member, if the transfer timed out.
  void tick() {
    if (isUnderWay() && group.status().transferTarget() == 0) {
      begin(0);
    }
  }

  /// Called on losing leadership.
  void end() {
    heir = 0;
  }
}
