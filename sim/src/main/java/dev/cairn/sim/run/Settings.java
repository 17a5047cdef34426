package dev.cairn.sim.run;

import dev.cairn.sim.fault.CrashDrill;
import dev.cairn.sim.fault.FaultKind;
import dev.cairn.sim.node.Mutation;
import dev.cairn.sim.node.Shape;
import dev.cairn.sim.workload.Load;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/// What to simulate.
///
/// @param seed decides everything else
/// @param length how long clients and faults go on, in virtual time; setting up and settling come
///   on top
/// @param faults the kinds that strike; empty: a random subset of those that are on by default
/// @param mutation the mistake that is made on purpose
/// @param shape the cluster; empty: a random one
/// @param crashIn a change in the middle of which a store dies, see [CrashDrill]
/// @param load what clients ask for
public record Settings(
    long seed,
    Duration length,
    Optional<Set<FaultKind>> faults,
    Mutation mutation,
    Optional<Shape> shape,
    Optional<CrashDrill.Change> crashIn,
    Load load) {
  private static final Duration OF_A_DRILL = Duration.ofSeconds(20);

  /// A minute of everything, decided by the seed.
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

  /// The same for so long.
  public Settings lasting(Duration other) {
    return new Settings(seed, other, faults, mutation, shape, crashIn, load);
  }

  /// The same with these kinds of faults.
  public Settings with(Set<FaultKind> kinds) {
    return new Settings(
        seed, length, Optional.of(Set.copyOf(kinds)), mutation, shape, crashIn, load);
  }

  /// The same with a mistake, and with clients who can notice it.
  public Settings with(Mutation other) {
    return new Settings(
        seed, length, faults, other, shape, crashIn, other.isOfTransactions() ? Load.TXN : load);
  }

  /// The same with clients who ask for this.
  public Settings with(Load other) {
    return new Settings(seed, length, faults, mutation, shape, crashIn, other);
  }

  /// The same with another seed.
  public Settings with(long other) {
    return new Settings(other, length, faults, mutation, shape, crashIn, load);
  }

  /// The same on this cluster.
  public Settings with(Shape other) {
    return new Settings(seed, length, faults, mutation, Optional.of(other), crashIn, load);
  }

  /// A short run in which nothing goes wrong but that a store dies in the middle of that change.
  public Settings crashingIn(CrashDrill.Change change) {
    var asked = change == CrashDrill.Change.COMMIT ? Load.TXN : load;
    return new Settings(
        seed, OF_A_DRILL, Optional.of(Set.of()), mutation, shape, Optional.of(change), asked);
  }
}
