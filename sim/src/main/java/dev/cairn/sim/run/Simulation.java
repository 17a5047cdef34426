package dev.cairn.sim.run;

import dev.cairn.pd.checker.MergeLimits;
import dev.cairn.sim.fault.CrashDrill;
import dev.cairn.sim.fault.FaultPlan;
import dev.cairn.sim.fault.Nemesis;
import dev.cairn.sim.history.Operation;
import dev.cairn.sim.history.Outcome;
import dev.cairn.sim.node.Shape;
import dev.cairn.sim.node.SimulatedCluster;
import dev.cairn.sim.node.Violation;
import dev.cairn.sim.runtime.Chance;
import dev.cairn.sim.runtime.World;
import dev.cairn.sim.trace.Trace;
import dev.cairn.sim.trace.TraceEvent;
import dev.cairn.sim.workload.Crowd;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs one seed: bootstraps a cluster, runs workloads under faults, heals all faults, waits for
/// convergence and checks the histories. The same settings produce a byte-identical trace.
///
/// Not thread-safe.
public final class Simulation implements AutoCloseable {
  private static final long SECOND = 1_000_000_000L;
  private static final long FOUNDING_NANOS = 120 * SECOND;
  private static final long INSPECT_NANOS = SECOND / 2;

  /// After healing, all requests must complete within this time.
  private static final long LIVENESS_NANOS = 60 * SECOND;

  /// After healing, every Region must have all its replicas, with equal data, within this time.
  private static final long SETTLING_NANOS = 300 * SECOND;

  /// The wait for one round of checksums.
  private static final long CHECKSUM_NANOS = 10 * SECOND;

  private static final int CLIENTS_MIN = 3;
  private static final int CLIENTS_MAX = 8;
  private static final int MERGES_MAX = 8;

  private final Settings settings;
  private final World world = new World();
  private final Trace trace;
  private final Shape shape;
  private final FaultPlan plan;
  private final SimulatedCluster cluster;
  private final Crowd crowd;
  private final Chance nemesisChance;

  private Simulation(Settings settings, @Nullable Consumer<TraceEvent> listener) {
    this.settings = settings;
    this.trace = new Trace(world::now, listener);
    var chance = new Chance(settings.seed());
    var shapeChance = chance.fork();
    this.shape = settings.shape().orElseGet(() -> randomShape(shapeChance, settings));
    var planChance = chance.fork();
    this.plan =
        settings
            .faults()
            .map(kinds -> FaultPlan.of(kinds, planChance))
            .orElseGet(() -> FaultPlan.random(planChance));
    int clients = (int) shapeChance.between(CLIENTS_MIN, CLIENTS_MAX);
    this.cluster =
        new SimulatedCluster(world, trace, chance.fork(), shape, settings.mutation(), clients);
    this.nemesisChance = chance.fork();
    this.crowd = new Crowd(cluster, chance.fork());
  }

  /// Runs a simulation. `listener`, if not null, receives every trace event.
  public static Result run(Settings settings, @Nullable Consumer<TraceEvent> listener) {
    try (var simulation = new Simulation(settings, listener)) {
      return simulation.run();
    }
  }

  @Override
  public void close() {
    cluster.switchOff();
  }

  private static Shape randomShape(Chance chance, Settings settings) {
    int stores = chance.is(0.6) ? 3 : (int) chance.between(4, 5);
    // A merge drill needs a neighbour.
    int regionsMin = settings.crashIn().isPresent() ? 2 : 1;
    return new Shape(
        chance.is(0.5) ? 1 : 3,
        stores,
        (int) Math.max(regionsMin, chance.between(1, 10)),
        3,
        Duration.ofMillis(chance.between(50, 250)),
        chance.is(0.8),
        chance.between(10, 200),
        chance.is(0.1) ? chance.between(64 << 10, 1 << 20) : Shape.RAFT_LOG_LARGE,
        chance.is(0.3) ? 0 : chance.skewed(1 << 10, 256 << 10),
        Duration.ofSeconds(chance.between(21, 40)),
        chance.is(0.2)
            ? new MergeLimits(
                54L << 20, 540_000, Duration.ofSeconds(chance.between(15, 40)), MERGES_MAX)
            : MergeLimits.NEVER);
  }

  private Result run() {
    cluster.start();
    boolean founded = runUntil(() -> regionsKnown() == shape.regions(), FOUNDING_NANOS);
    if (!founded) {
      expected(false, "the cluster bootstraps", "PD knows " + regionsKnown() + " Regions");
    }
    long end = world.now() + settings.length().toNanos();
    var nemesis = new Nemesis(cluster, nemesisChance, plan, end);
    nemesis.start();
    settings
        .crashIn()
        .map(change -> new CrashDrill(cluster, nemesisChance.fork(), change, settings.seed()))
        .ifPresent(CrashDrill::start);
    crowd.start(settings.load(), settings.length().toNanos());
    if (settings.crashIn().filter(CrashDrill.Change.REST::equals).isPresent()) {
      crowd.fallSilent(settings.length().toNanos() / 2);
    }
    runUntil(() -> false, end - world.now());
    if (cluster.violation() == null) {
      nemesis.mendAll();
      settle();
    }
    return result();
  }

  private int regionsKnown() {
    var room = cluster.pd().room();
    return room == null ? 0 : room.driver().regionCount();
  }

  /// Advances the simulation until `done`. Returns false on a violation or after `nanos`.
  private boolean runUntil(BooleanSupplier done, long nanos) {
    long deadline = world.now() + nanos;
    while (cluster.violation() == null && !done.getAsBoolean()) {
      if (world.now() >= deadline) {
        return false;
      }
      world.runUntil(Math.min(deadline, world.now() + INSPECT_NANOS));
      cluster.watch().inspect();
    }
    return cluster.violation() == null;
  }

  private void expected(boolean holds, String invariant, String otherwise) {
    if (!holds) {
      cluster.violated(new Violation(invariant, otherwise, cluster.watch().placement()));
    }
  }

  private void settle() {
    crowd.lastRound();
    boolean answered = runUntil(crowd::isDone, LIVENESS_NANOS);
    expected(
        answered,
        "once faults stop, every request completes",
        crowd.open() + " requests are still in flight after " + LIVENESS_NANOS / SECOND + " s");
    boolean settled = runUntil(cluster.watch()::isSettled, SETTLING_NANOS);
    expected(settled, "once faults stop, the cluster converges", cluster.watch().whatIsUnsettled());
    cluster.watch().inspectCover();
    awaitOperators();
    compareChecksums();
    crowd.judge(plan.isCalm() && settings.crashIn().isEmpty());
  }

  /// Waits for the short operators to end; the monitor reports any that overruns meanwhile.
  private void awaitOperators() {
    var pursued = cluster.watch().briefOperators();
    runUntil(() -> Collections.disjoint(cluster.watch().briefOperators(), pursued), SETTLING_NANOS);
  }

  /// Retries as `cairn ctl region --check` does, because a busy peer may skip a checksum.
  private void compareChecksums() {
    BooleanSupplier compared = () -> cluster.watch().whatIsNotCompared().isEmpty();
    for (long waited = 0; waited < LIVENESS_NANOS; waited += CHECKSUM_NANOS) {
      cluster.watch().takeChecksums();
      if (runUntil(compared, CHECKSUM_NANOS)) {
        return;
      }
    }
    expected(
        false,
        "once faults stop, replicas can be compared",
        "some peer lacks the newest checksum of " + cluster.watch().whatIsNotCompared());
  }

  private Result result() {
    var history = crowd.history();
    int unknown = 0;
    for (Operation operation : history) {
      unknown += operation.outcome() instanceof Outcome.Unknown ? 1 : 0;
    }
    int faults =
        (int)
            trace.landmarks().stream()
                .filter(event -> event.kind() == TraceEvent.Kind.FAULT)
                .count();
    return new Result(
        settings,
        shape,
        plan,
        Optional.ofNullable(cluster.violation()),
        trace.hash(),
        new Result.Tally(
            world.now(),
            world.happened(),
            trace.count(),
            history.size(),
            unknown,
            crowd.transactions(),
            cluster.watch().elections(),
            faults),
        trace.last(),
        trace.landmarks(),
        history);
  }
}
