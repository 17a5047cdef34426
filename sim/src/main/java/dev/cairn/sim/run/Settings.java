package dev.cairn.sim.run;

import dev.cairn.sim.fault.CrashDrill;
import dev.cairn.sim.fault.FaultKind;
import dev.cairn.sim.node.Mutation;
import dev.cairn.sim.node.Shape;
import dev.cairn.sim.workload.Load;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/// The parameters of one run.
///
/// @param seed determines everything that is not set here
/// @param length the virtual time for which clients and faults run, excluding bootstrap and
///   convergence
/// @param faults the kinds to inject; if absent, a random subset of the default kinds
/// @param shape if absent, a random topology
/// @param crashIn the change during which a store crashes; see [CrashDrill]
public record Settings(
    long seed,
    Duration length,
    Optional<Set<FaultKind>> faults,
    Mutation mutation,
    Optional<Shape> shape,
    Optional<CrashDrill.Change> crashIn,
    Load load) {
  private static final Duration OF_A_DRILL = Duration.ofSeconds(20);

  /// One minute of the raw workload, with the topology and faults chosen by the seed.
  public static Settings of(long seed) {
    return new Settings(
        seed,
        Duration.ofSeconds(60),
        Optional.empty(),
        Mutation.NONE,
        Optional.empty(),
        Optional.empty(),
        Load.RAW);
  }

  public Settings lasting(Duration other) {
    return new Settings(seed, other, faults, mutation, shape, crashIn, load);
  }

  public Settings with(Set<FaultKind> kinds) {
    return new Settings(
        seed, length, Optional.of(Set.copyOf(kinds)), mutation, shape, crashIn, load);
  }

  /// Sets the mutant, and switches to the transactional workload if the mutant needs it.
  public Settings with(Mutation other) {
    return new Settings(
        seed, length, faults, other, shape, crashIn, other.isOfTransactions() ? Load.TXN : load);
  }

  public Settings with(Load other) {
    return new Settings(seed, length, faults, mutation, shape, crashIn, other);
  }

  /// Sets the seed.
  public Settings with(long other) {
    return new Settings(other, length, faults, mutation, shape, crashIn, load);
  }

  public Settings with(Shape other) {
    return new Settings(seed, length, faults, mutation, Optional.of(other), crashIn, load);
  }

  /// A short run whose only fault is a store crash during `change`.
  public Settings crashingIn(CrashDrill.Change change) {
    var asked = change == CrashDrill.Change.COMMIT ? Load.TXN : load;
    return new Settings(
        seed, OF_A_DRILL, Optional.of(Set.of()), mutation, shape, Optional.of(change), asked);
  }
}
