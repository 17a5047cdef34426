package dev.cairn.multiraft.group;

import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.raft.Message;
import dev.cairn.raft.Ready;
import java.util.HashMap;
import java.util.Map;

/// Tells a leader's state machine when a quorum has acknowledged a heartbeat round, and has
/// promised to respect the lease ([LeasePromise]).
///
/// Thread: the group's poller.
final class LeaseQuorum {
  private final Group group;
  private final RaftStateMachine<?, ?> stateMachine;

  private final HeartbeatRoundTracker promised = new HeartbeatRoundTracker();

  /// The last round of this term for which each peer has promised the lease.
  private final Map<Long, Long> promises = new HashMap<>();

  private long confirmedRound;
  private boolean changed;

  LeaseQuorum(Group group, RaftStateMachine<?, ?> stateMachine) {
    this.group = group;
    this.stateMachine = stateMachine;
  }

  /// Call it before any message of the output is sent.
  void onOutput(Ready output, long nowNanos) {
    if (!output.transitions().isEmpty()) {
      promises.clear();
    }

    promised.onStarted(output.roundStarted(), nowNanos);
    changed |= confirmedRound != output.roundConfirmed();
    confirmedRound = output.roundConfirmed();
  }

  /// Call it after the node has processed the message.
  void onMessage(GroupMessage.OfRaft message) {
    if (message.message() instanceof Message.HeartbeatReply reply
        && reply.term() == group.term()
        && group.isLeader()
        && message.leaseMillis() >= stateMachine.leaseMillis()) {
      promises.merge(reply.from(), reply.round(), Math::max);
      changed = true;
    }
  }

  /// Reports what has advanced. Call it once the node's outputs have been passed to [#onOutput].
  void report() {
    if (!changed) {
      return;
    }
    changed = false;
    if (promised.onConfirmed(Math.min(confirmedRound, promisedRound()))) {
      stateMachine.onQuorumResponse(promised.confirmedNanos());
    }
  }

  private long promisedRound() {
    long self = group.self().id();
    var quorum = group.node().configuration().quorum();
    return quorum.committed(
        peer -> peer == self ? confirmedRound : promises.getOrDefault(peer, 0L));
  }
}
