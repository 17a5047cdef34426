package dev.cairn.sim.workload;

import dev.cairn.client.saga.internal.Phase;
import dev.cairn.sim.runtime.SimProcess;
import dev.cairn.sim.trace.TraceEvent;
import java.util.Objects;

/// Crashes and pauses one coordinator process: at the planned points, and sometimes at random.
final class SagaFaults {
  private static final double UNPLANNED_PROBABILITY = 0.005;
  private static final long UNPLANNED_DELAY_MAX_NANOS = 20_000_000;
  private static final long RESTART_NANOS = 50_000_000;

  private final SagaScenario scenario;
  private final Workload.Client client;
  private final SimProcess process;

  SagaFaults(SagaScenario scenario, Workload.Client client) {
    this.scenario = scenario;
    this.client = client;
    this.process = Objects.requireNonNull(client.machine().process());
  }

  /// Called on the coordinator's fiber before and after each call, write and takeover.
  void reach(String id, boolean isAfter, SagaCrashPoint.Site site, Phase phase, int step) {
    if (client.control().isStopped()) {
      return;
    }
    var plan = scenario.plan(id);
    var next = plan.crashPoints.peek();
    if (next != null
        && next.equals(
            new SagaCrashPoint(next.isPause(), plan.isTcc, isAfter, site, phase, step))) {
      scenario.onReached(plan.crashPoints.remove());
      inject(next.isPause(), next.label(), 0);
      // The fault takes effect while the fiber sleeps.
      client.cluster().world().fiber().sleep(1);
    } else if (client.random().nextBoolean(UNPLANNED_PROBABILITY)) {
      // After a delay, it hits the middle of a transaction.
      boolean isPause = client.random().nextBoolean(0.5);
      long delay = client.random().logUniform(1_000, UNPLANNED_DELAY_MAX_NANOS);
      inject(isPause, isPause ? "pause coordinator" : "crash coordinator", delay);
    }
  }

  private void inject(boolean isPause, String label, long delayNanos) {
    var world = client.cluster().world();
    world.after(
        delayNanos,
        () -> {
          if (!process.isAlive()) {
            return;
          }
          client
              .cluster()
              .trace()
              .event(client.machine().name(), TraceEvent.Kind.FAULT, 0, 0, label);
          if (isPause) {
            long lease = SagaCoordinator.LEASE.toNanos();
            process.pause();
            world.after(client.random().between(lease, 3 * lease), process::resume);
          } else {
            process.kill();
            world.after(RESTART_NANOS, () -> scenario.startCoordinator(client.machine()));
          }
        });
  }
}
