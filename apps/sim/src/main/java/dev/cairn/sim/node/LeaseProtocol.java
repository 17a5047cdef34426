package dev.cairn.sim.node;

import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.raft.Message;

/// How a process takes part in the agreement on leases. Mutants run the current code, with the
/// lease in their messages rewritten.
enum LeaseProtocol {
  CURRENT,
  /// [Mutant#OWN_TIMEOUT_ONLY].
  WITHOUT_PROMISES,
  /// [Mutant#LEASE_TOO_LONG].
  UNANNOUNCED,
  /// [Mutant#LEASE_NOT_AWAITED].
  UNDERSTATED;

  /// The message as it leaves the process.
  GroupMessage outgoing(GroupMessage message) {
    if (!(message instanceof GroupMessage.OfRaft raft) || raft.leaseMillis() == 0) {
      return message;
    }
    boolean isHeartbeat = raft.message() instanceof Message.Heartbeat;
    return switch (this) {
      case CURRENT -> message;
      case WITHOUT_PROMISES -> isHeartbeat ? message : raft.withLease(0);
      case UNANNOUNCED -> raft.withLease(0);
      case UNDERSTATED -> isHeartbeat ? raft.withLease(1) : message;
    };
  }

  /// The message as a process with these timers sees it.
  GroupMessage incoming(GroupMessage message, RaftTimers timers) {
    if (this == CURRENT || !(message instanceof GroupMessage.OfRaft raft)) {
      return message;
    }
    if (raft.message() instanceof Message.HeartbeatReply) {
      return raft.withLease(Integer.MAX_VALUE);
    }

    long timeoutMillis = timers.tick().multipliedBy(timers.electionTicks() - 1L).toMillis();
    return this == UNDERSTATED || raft.leaseMillis() < timeoutMillis ? message : raft.withLease(0);
  }
}
