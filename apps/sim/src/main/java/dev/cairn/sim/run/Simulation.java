package dev.cairn.sim.run;

import dev.cairn.pd.schedule.checker.MergeLimits;
import dev.cairn.sim.fault.CrashDrill;
import dev.cairn.sim.fault.FaultPlan;
import dev.cairn.sim.fault.Nemesis;
import dev.cairn.sim.history.RegisterOperation;
import dev.cairn.sim.history.RegisterOutcome;
import dev.cairn.sim.node.ClusterTopology;
import dev.cairn.sim.node.SimulatedCluster;
import dev.cairn.sim.node.Violation;
import dev.cairn.sim.runtime.SeededRandom;
import dev.cairn.sim.runtime.World;
import dev.cairn.sim.trace.Trace;
import dev.cairn.sim.trace.TraceEvent;
import dev.cairn.sim.workload.BackupScenario;
import dev.cairn.sim.workload.FeedScenario;
import dev.cairn.sim.workload.WorkloadKind;
import dev.cairn.sim.workload.WorkloadRunner;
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
  private static final long BOOTSTRAP_NANOS = 120 * SECOND;
  private static final long INSPECT_NANOS = SECOND / 2;

  /// After healing, all requests must complete within this time.
  private static final long LIVENESS_NANOS = 60 * SECOND;

  /// After healing, every Region must have all its replicas, with equal data, within this time.
  private static final long CONVERGENCE_NANOS = 300 * SECOND;

  /// The wait for one round of checksums.
  private static final long CHECKSUM_NANOS = 10 * SECOND;

  private static final int CLIENTS_MIN = 3;
  private static final int CLIENTS_MAX = 8;
  private static final int MERGES_MAX = 8;
  private static final double MIXED_TIMERS_PROBABILITY = 0.5;

  private final SimulationSettings settings;
  private final World world = new World();
  private final Trace trace;
  private final ClusterTopology topology;
  private final FaultPlan plan;
  private final SimulatedCluster cluster;
  private final WorkloadRunner workloads;
  private final SeededRandom nemesisRandom;

  private Simulation(SimulationSettings settings, @Nullable Consumer<TraceEvent> listener) {
    this.settings = settings;
    this.trace = new Trace(world::now, listener);
    var random = new SeededRandom(settings.seed());
    var topologyRandom = random.fork();
    this.topology = settings.topology().orElseGet(() -> randomTopology(topologyRandom, settings));
    var planRandom = random.fork();
    this.plan =
        settings
            .faults()
            .map(kinds -> FaultPlan.of(kinds, planRandom))
            .orElseGet(() -> FaultPlan.random(planRandom));
    int clients = (int) topologyRandom.between(CLIENTS_MIN, CLIENTS_MAX);
    this.cluster =
        new SimulatedCluster(world, trace, random.fork(), topology, settings.mutant(), clients);
    this.nemesisRandom = random.fork();
    this.workloads = new WorkloadRunner(cluster, random.fork());
    if (settings.workload() == WorkloadKind.BACKUP) {
      cluster.enableBackup(random.fork());
    }
    var timerRandom = random.fork();
    // Servers always use pre-vote. Without it, a peer with short timers and a short log can keep
    // restarting the election timers of the others.
    if (topology.preVote()
        && plan.allowsMixedTimers()
        && timerRandom.nextBoolean(MIXED_TIMERS_PROBABILITY)) {
      cluster.mixTimers(timerRandom);
    }
    if (settings.workload() == WorkloadKind.BACKUP || settings.workload() == WorkloadKind.FEED) {
      cluster.enableBreaks(random.fork());
    }
  }

  /// Runs a simulation. `listener`, if not null, receives every trace event.
  public static SimulationResult run(
      SimulationSettings settings, @Nullable Consumer<TraceEvent> listener) {
    try (var simulation = new Simulation(settings, listener)) {
      return simulation.run(Long.MAX_VALUE);
    }
  }

  /// Runs a simulation at least up to the virtual time `stopNanos`. If the faults have not ended by
  /// then, it stops without the checks of the histories.
  static SimulationResult runPast(SimulationSettings settings, long stopNanos) {
    try (var simulation = new Simulation(settings, null)) {
      return simulation.run(stopNanos);
    }
  }

  @Override
  public void close() {
    cluster.killAll();
  }

  private static ClusterTopology randomTopology(SeededRandom random, SimulationSettings settings) {
    int stores = random.nextBoolean(0.6) ? 3 : (int) random.between(4, 5);
    // A merge drill needs a neighbour.
    int regionsMin = settings.crashIn().isPresent() ? 2 : 1;
    return new ClusterTopology(
        random.nextBoolean(0.5) ? 1 : 3,
        stores,
        (int) Math.max(regionsMin, random.between(1, 10)),
        3,
        Duration.ofMillis(random.between(50, 250)),
        random.nextBoolean(0.8),
        random.between(10, 200),
        random.nextBoolean(0.1)
            ? random.between(64 << 10, 1 << 20)
            : ClusterTopology.RAFT_LOG_LARGE,
        random.nextBoolean(0.3) ? 0 : random.logUniform(1 << 10, 256 << 10),
        Duration.ofSeconds(random.between(21, 40)),
        random.nextBoolean(0.2)
            ? new MergeLimits(
                54L << 20, 540_000, Duration.ofSeconds(random.between(15, 40)), MERGES_MAX)
            : MergeLimits.NEVER);
  }

  private SimulationResult run(long stopNanos) {
    cluster.start();
    boolean bootstrapped = runUntil(() -> regionsKnown() == topology.regions(), BOOTSTRAP_NANOS);
    if (!bootstrapped) {
      checkInvariant(false, "the cluster bootstraps", "PD knows " + regionsKnown() + " Regions");
    }
    long end = world.now() + settings.length().toNanos();
    var nemesis = new Nemesis(cluster, nemesisRandom, plan, end);
    nemesis.start();
    settings
        .crashIn()
        .map(change -> new CrashDrill(cluster, nemesisRandom.fork(), change, settings.seed()))
        .ifPresent(CrashDrill::start);
    workloads.start(settings.workload(), settings.length().toNanos());
    if (settings.crashIn().filter(CrashDrill.CrashPoint.REST::equals).isPresent()) {
      workloads.pauseClients(settings.length().toNanos() / 2);
    }
    runUntil(() -> world.now() > stopNanos, end - world.now());
    if (cluster.violation() == null && stopNanos >= end) {
      nemesis.healAll();
      convergeAndCheck();
    }
    return result();
  }

  private int regionsKnown() {
    var services = cluster.pd().leaderServices();
    return services == null ? 0 : services.driver().regionCount();
  }

  /// Advances the simulation until `done`. Returns false on a violation or after `nanos`.
  private boolean runUntil(BooleanSupplier done, long nanos) {
    long deadline = world.now() + nanos;
    while (cluster.violation() == null && !done.getAsBoolean()) {
      if (world.now() >= deadline) {
        return false;
      }
      world.runUntil(Math.min(deadline, world.now() + INSPECT_NANOS));
      cluster.monitor().checkInvariants();
    }
    return cluster.violation() == null;
  }

  private void checkInvariant(boolean holds, String invariant, String description) {
    if (!holds) {
      cluster.reportViolation(
          new Violation(invariant, description, cluster.monitor().describePdState()));
    }
  }

  private void convergeAndCheck() {
    workloads.stop();
    boolean completed = runUntil(workloads::isDone, LIVENESS_NANOS);
    checkInvariant(
        completed,
        "once faults stop, every request completes",
        workloads.inFlight()
            + " requests are still in flight after "
            + LIVENESS_NANOS / SECOND
            + " s");
    workloads.backup().ifPresent(this::finishBackup);
    workloads.feeds().ifPresent(this::finishFeeds);
    boolean converged = runUntil(cluster.monitor()::isConverged, CONVERGENCE_NANOS);
    checkInvariant(
        converged,
        "once faults stop, the cluster converges",
        cluster.monitor().convergenceProblem());
    cluster.monitor().checkKeySpaceCoverage();
    awaitOperators();
    compareChecksums();
    workloads.checkHistories(plan.isGraceful() && settings.crashIn().isEmpty());
  }

  private void finishFeeds(FeedScenario feeds) {
    feeds.finish();
    boolean done = runUntil(feeds::isDone, CONVERGENCE_NANOS);
    checkInvariant(done, "once faults stop, watches catch up", feeds.progress());
  }

  private void finishBackup(BackupScenario backup) {
    backup.finish();
    boolean done = runUntil(backup::isDone, CONVERGENCE_NANOS);
    checkInvariant(done, "once faults stop, the backup catches up", backup.progress());
  }

  /// Waits for the short operators to end; the monitor reports any that overruns meanwhile.
  private void awaitOperators() {
    var running = cluster.monitor().shortOperators();
    runUntil(
        () -> Collections.disjoint(cluster.monitor().shortOperators(), running), CONVERGENCE_NANOS);
  }

  /// Retries as `cairn ctl region --check` does, because a busy peer may skip a checksum.
  private void compareChecksums() {
    BooleanSupplier compared = () -> cluster.monitor().findUncomparedRegion().isEmpty();
    for (long waited = 0; waited < LIVENESS_NANOS; waited += CHECKSUM_NANOS) {
      cluster.monitor().takeChecksums();
      if (runUntil(compared, CHECKSUM_NANOS)) {
        return;
      }
    }
    checkInvariant(
        false,
        "once faults stop, replicas can be compared",
        "some peer lacks the newest checksum of " + cluster.monitor().findUncomparedRegion());
  }

  private SimulationResult result() {
    var history = workloads.history();
    int unknown = 0;
    for (RegisterOperation operation : history) {
      unknown += operation.outcome() instanceof RegisterOutcome.Unknown ? 1 : 0;
    }
    int faults =
        (int)
            trace.majorEvents().stream()
                .filter(event -> event.kind() == TraceEvent.Kind.FAULT)
                .count();
    return new SimulationResult(
        settings,
        topology,
        plan,
        Optional.ofNullable(cluster.violation()),
        trace.hash(),
        new SimulationResult.Stats(
            world.now(),
            world.eventCount(),
            trace.count(),
            history.size(),
            unknown,
            workloads.transactions(),
            workloads.backup().map(BackupScenario::restores).orElse(0),
            cluster.monitor().elections(),
            faults),
        trace.lastEvents(),
        trace.majorEvents(),
        history);
  }
}
