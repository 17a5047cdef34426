package dev.cairn.sim.node;

import dev.cairn.pd.metadata.raft.RaftTimingConfig;
import dev.cairn.sim.runtime.SeededRandom;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Chooses the Raft timers of a process each time it starts.
///
/// By default only the stores' leases differ. After [#mix], every timer is drawn at each start, and
/// some machines run an older release until one of their restarts. Those share their timers, since
/// older releases are not safe among themselves otherwise.
///
/// Used on the simulation thread only.
final class TimerSource {
  private static final int HEARTBEAT_TICKS = 2;
  private static final int LEASE_TICKS = 4;
  private static final int LONG_LEASE_TICKS = 8;
  private static final double OLD_RELEASE_PROBABILITY = 0.25;

  /// An older release keeps no record of a lease, so its successor assumes at most this one.
  private static final Duration OLD_LEASE_MAX = Duration.ofSeconds(1);

  private final Duration tick;
  private final Mutant mutant;
  private final Set<Integer> upgraded = new HashSet<>();
  private @Nullable SeededRandom random;
  private boolean onlyFirstStoreUpgraded;

  TimerSource(Duration tick, Mutant mutant) {
    this.tick = tick;
    this.mutant = mutant;
    // These mutants need a quorum of older voters and a long lease, which few draws give.
    this.onlyFirstStoreUpgraded =
        mutant == Mutant.PROMISE_ASSUMED || mutant == Mutant.OWN_TIMEOUT_ONLY;
  }

  void mix(SeededRandom source) {
    random = source;
  }

  void upgradeOnlyFirstStore() {
    onlyFirstStoreUpgraded = true;
  }

  /// @param starts how often the machine's store has started, including this time
  RaftTimers forStore(int machine, int starts) {
    if (mutant == Mutant.LEASE_TOO_LONG) {
      var lease = tick.multipliedBy(3L * ClusterTopology.ELECTION_TICKS);
      return common(lease, LeaseProtocol.UNANNOUNCED);
    }
    if (onlyFirstStoreUpgraded) {
      return machine == 1
          ? new RaftTimers(tick, HEARTBEAT_TICKS, 40, tick.multipliedBy(36), current())
          : common(tick.multipliedBy(LEASE_TICKS), LeaseProtocol.WITHOUT_PROMISES);
    }
    if (random == null) {
      // At the first start, the first three stores have the default.
      return switch ((machine + starts) % 5) {
        case 0 -> common(tick.multipliedBy(LONG_LEASE_TICKS), current());
        case 1 -> common(tick.multipliedBy(LONG_LEASE_TICKS), LeaseProtocol.UNANNOUNCED);
        default -> common(tick.multipliedBy(LEASE_TICKS), current());
      };
    }
    if (runsOldRelease(random, machine)) {
      var lease = tick.multipliedBy(random.between(LEASE_TICKS, LONG_LEASE_TICKS));
      var limited = lease.compareTo(OLD_LEASE_MAX) < 0 ? lease : OLD_LEASE_MAX;
      return common(limited, LeaseProtocol.WITHOUT_PROMISES);
    }
    return draw(random, tick, (int) random.between(1, 3));
  }

  RaftTimers forPd(int machine) {
    var usual = RaftTimingConfig.DEFAULT;
    if (random != null && !runsOldRelease(random, machine)) {
      return draw(random, usual.tick(), HEARTBEAT_TICKS);
    }
    var protocol = random == null ? LeaseProtocol.CURRENT : LeaseProtocol.UNANNOUNCED;
    return new RaftTimers(
        usual.tick(), HEARTBEAT_TICKS, usual.electionTicks(), usual.lease(), protocol);
  }

  private boolean runsOldRelease(SeededRandom source, int machine) {
    if (!source.nextBoolean(OLD_RELEASE_PROBABILITY)) {
      upgraded.add(machine);
    }
    return !upgraded.contains(machine);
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
    if (mutant == Mutant.PROMISE_ASSUMED) {
      return LeaseProtocol.PROMISE_ASSUMED;
    }
    return mutant == Mutant.OWN_TIMEOUT_ONLY
        ? LeaseProtocol.WITHOUT_PROMISES
        : LeaseProtocol.CURRENT;
  }
}
