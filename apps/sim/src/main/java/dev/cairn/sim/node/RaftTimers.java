package dev.cairn.sim.node;

import dev.cairn.multiraft.transport.GroupMessage;
import java.time.Duration;

/// The Raft timers of one run of a store's or PD member's process.
record RaftTimers(
    Duration tick, int heartbeatTicks, int electionTicks, Duration lease, LeaseProtocol protocol) {

  GroupMessage outgoing(GroupMessage message) {
    return protocol.outgoing(message);
  }

  GroupMessage incoming(GroupMessage message) {
    return protocol.incoming(message, this);
  }

  @Override
  public String toString() {
    return "tick %d ms, heartbeat %d, election %d, lease %d ms, %s"
        .formatted(tick.toMillis(), heartbeatTicks, electionTicks, lease.toMillis(), protocol);
  }
}
