package dev.cairn.sim.node;

import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.raft.Message;

/// How a process takes part in the agreement on leases. Older releases and mutants run the current
/// code, with the lease in their messages rewritten.
enum LeaseProtocol {
  CURRENT,
  /// As a store of release 0.2: it announces its lease, but takes it without a promise and
  /// withholds its vote only for its own election timeout.
  WITHOUT_PROMISES,
  /// As a store of release 0.1, or a PD member of 0.1 or 0.2.
  UNANNOUNCED,
  /// [Mutant#LEASE_NOT_AWAITED].
  UNDERSTATED,
  /// [Mutant#PROMISE_ASSUMED].
  PROMISE_ASSUMED;

  /// The message as it leaves the process.
  GroupMessage outgoing(GroupMessage message) {
    if (!(message instanceof GroupMessage.OfRaft raft) || raft.leaseMillis() == 0) {
      return message;
    }
    boolean isHeartbeat = raft.message() instanceof Message.Heartbeat;
    return switch (this) {
      case CURRENT, PROMISE_ASSUMED -> message;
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
    boolean makesPromises = this == UNDERSTATED || this == PROMISE_ASSUMED;
    long timeoutMillis = timers.tick().multipliedBy(timers.electionTicks() - 1L).toMillis();
    return makesPromises || raft.leaseMillis() < timeoutMillis ? message : raft.withLease(0);
  }
}
