package dev.cairn.sim.run;

import dev.cairn.sim.fault.CrashDrill;
import dev.cairn.sim.fault.FaultKind;
import dev.cairn.sim.node.ClusterTopology;
import dev.cairn.sim.node.Mutant;
import dev.cairn.sim.workload.WorkloadKind;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/// The parameters of one run.
///
/// @param seed determines everything that is not set here
/// @param length the virtual time for which clients and faults run, excluding bootstrap and
///   convergence
/// @param faults the kinds to inject; if absent, a random subset of the default kinds
/// @param topology if absent, a random topology
/// @param crashIn the change during which a store crashes; see [CrashDrill]
public record SimulationSettings(
    long seed,
    Duration length,
    Optional<Set<FaultKind>> faults,
    Mutant mutant,
    Optional<ClusterTopology> topology,
    Optional<CrashDrill.CrashPoint> crashIn,
    WorkloadKind workload) {
  private static final Duration DRILL_LENGTH = Duration.ofSeconds(20);

  /// One minute of the raw workload, with the topology and faults chosen by the seed.
  public static SimulationSettings of(long seed) {
    return new SimulationSettings(
        seed,
        Duration.ofSeconds(60),
        Optional.empty(),
        Mutant.NONE,
        Optional.empty(),
        Optional.empty(),
        WorkloadKind.RAW);
  }

  public SimulationSettings withLength(Duration other) {
    return new SimulationSettings(seed, other, faults, mutant, topology, crashIn, workload);
  }

  public SimulationSettings with(Set<FaultKind> kinds) {
    return new SimulationSettings(
        seed, length, Optional.of(Set.copyOf(kinds)), mutant, topology, crashIn, workload);
  }

  /// Sets the mutant, and switches to the workload that it needs.
  public SimulationSettings with(Mutant other) {
    return new SimulationSettings(
        seed, length, faults, other, topology, crashIn, workloadFor(other));
  }

  private WorkloadKind workloadFor(Mutant other) {
    if (other.needsBackup()) {
      return WorkloadKind.BACKUP;
    }
    if (other == Mutant.LOCK_NOT_GUARDED) {
      return WorkloadKind.LOCK;
    }
    if (other == Mutant.RECEIPT_LOST || other == Mutant.READS_UNCHECKED) {
      return WorkloadKind.FUNCTION;
    }
    if (other == Mutant.READS_NOT_VALIDATED || other == Mutant.RANGES_NOT_VALIDATED) {
      return WorkloadKind.SERIALIZABLE;
    }
    if (other.needsFeeds()) {
      return WorkloadKind.FEED;
    }
    if (other.needsSagas()) {
      return WorkloadKind.SAGA;
    }
    return other.needsTransactions() ? WorkloadKind.TXN : workload;
  }

  public SimulationSettings with(WorkloadKind other) {
    return new SimulationSettings(seed, length, faults, mutant, topology, crashIn, other);
  }

  /// Sets the seed.
  public SimulationSettings with(long other) {
    return new SimulationSettings(other, length, faults, mutant, topology, crashIn, workload);
  }

  public SimulationSettings with(ClusterTopology other) {
    return new SimulationSettings(
        seed, length, faults, mutant, Optional.of(other), crashIn, workload);
  }

  /// A short run whose only fault is a store crash during `change`.
  public SimulationSettings crashingIn(CrashDrill.CrashPoint change) {
    var drillWorkload = change == CrashDrill.CrashPoint.COMMIT ? WorkloadKind.TXN : workload;
    return new SimulationSettings(
        seed,
        DRILL_LENGTH,
        Optional.of(Set.of()),
        mutant,
        topology,
        Optional.of(change),
        drillWorkload);
  }
}
