package dev.cairn.sim.node;

import dev.cairn.pd.metadata.raft.RaftTimingConfig;
import dev.cairn.sim.runtime.SeededRandom;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Chooses the Raft timers of a process each time it starts.
///
/// By default only the stores' leases differ. After [#mix], every timer is drawn at each start.
///
/// Used on the simulation thread only.
final class TimerSource {
  private static final int HEARTBEAT_TICKS = 2;
  private static final int LEASE_TICKS = 4;
  private static final int LONG_LEASE_TICKS = 8;

  private final Duration tick;
  private final Mutant mutant;
  private @Nullable SeededRandom random;

  TimerSource(Duration tick, Mutant mutant) {
    this.tick = tick;
    this.mutant = mutant;
  }

  void mix(SeededRandom source) {
    random = source;
  }

  /// @param starts how often the machine's store has started, including this time
  RaftTimers forStore(int machine, int starts) {
    if (mutant == Mutant.LEASE_TOO_LONG) {
      var lease = tick.multipliedBy(3L * ClusterTopology.ELECTION_TICKS);
      return common(lease, LeaseProtocol.UNANNOUNCED);
    }
    if (mutant == Mutant.OWN_TIMEOUT_ONLY) {
      // It needs a lease that outlasts the election timeout of a quorum, which few draws give.
      return machine == 1
          ? new RaftTimers(tick, HEARTBEAT_TICKS, 40, tick.multipliedBy(36), current())
          : common(tick.multipliedBy(LEASE_TICKS), LeaseProtocol.WITHOUT_PROMISES);
    }
    if (random == null) {
      // At the first start, the first three stores have the default.
      boolean isLong = (machine + starts) % 5 < 2;
      return common(tick.multipliedBy(isLong ? LONG_LEASE_TICKS : LEASE_TICKS), current());
    }

    return draw(random, tick, (int) random.between(1, 3));
  }

  RaftTimers forPd() {
    var usual = RaftTimingConfig.DEFAULT;
    if (random != null) {
      return draw(random, usual.tick(), HEARTBEAT_TICKS);
    }

    return new RaftTimers(
        usual.tick(), HEARTBEAT_TICKS, usual.electionTicks(), usual.lease(), LeaseProtocol.CURRENT);
  }

  private RaftTimers common(Duration lease, LeaseProtocol protocol) {
    return new RaftTimers(tick, HEARTBEAT_TICKS, ClusterTopology.ELECTION_TICKS, lease, protocol);
  }

  /// The lease outlasts a heartbeat interval, and is valid for the process's own election timeout.
  private RaftTimers draw(SeededRandom source, Duration usualTick, int heartbeatTicks) {
    var drawnTick = usualTick.multipliedBy(source.between(2, 6)).dividedBy(4);
    int electionTicks = (int) source.between(6, 16);
    long longest = electionTicks - 2L;
    long leaseTicks =
        source.nextBoolean(0.5) ? longest : source.between(heartbeatTicks + 1L, longest);
    return new RaftTimers(
        drawnTick, heartbeatTicks, electionTicks, drawnTick.multipliedBy(leaseTicks), current());
  }

  private LeaseProtocol current() {
    if (mutant == Mutant.LEASE_NOT_AWAITED) {
      return LeaseProtocol.UNDERSTATED;
    }

    return mutant == Mutant.OWN_TIMEOUT_ONLY
        ? LeaseProtocol.WITHOUT_PROMISES
        : LeaseProtocol.CURRENT;
  }
}
