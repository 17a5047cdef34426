package dev.cairn.it.cluster;

import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.function.Executable;

/// Notices an election in a cluster, and a pause of one of its servers or of this JVM.
public final class PauseMonitor implements DisturbanceMonitor {
  private static final int ATTEMPTS = 3;
  private static final Duration PROBE_INTERVAL = Duration.ofMillis(100);

  /// The shortest lease, which is that of PD's leader.
  private static final Duration PAUSE_MIN = Duration.ofMillis(700);

  private static final List<String> ELECTION_MESSAGES =
      List.of("raft role, term or leader changed", "PD leader stepped down");

  private final RealCluster cluster;
  private final long electionsBefore;
  private final Thread prober;
  private volatile boolean hasPaused;
  private volatile boolean isClosed;

  /// Starts to watch.
  public PauseMonitor(RealCluster cluster) {
    this.cluster = cluster;
    this.electionsBefore = electionLines();
    this.prober = Thread.ofPlatform().name("pause-monitor").daemon().start(this::probe);
  }

  /// Runs steps that assume stable leaders and prompt responses, and that are safe to repeat. They
  /// are repeated only after [a routing error or a timeout][TransientErrors] while that assumption
  /// does not hold, and never after a failed assertion. Each repeat is a report entry `repeat`.
  public static void repeatIfDisturbed(RealCluster cluster, TestReporter reporter, Executable steps)
      throws Throwable {
    repeat(() -> new PauseMonitor(cluster), reporter, steps);
  }

  static void repeat(Supplier<DisturbanceMonitor> monitors, TestReporter reporter, Executable steps)
      throws Throwable {
    for (int attempt = 1; ; attempt++) {
      try (var monitor = monitors.get()) {
        try {
          steps.execute();
          return;
        } catch (RuntimeException failure) {
          if (attempt == ATTEMPTS || !TransientErrors.isTransient(failure)) {
            throw failure;
          }
          var disturbance = monitor.disturbance().orElseThrow(() -> failure);
          reporter.publishEntry(
              "repeat",
              "attempt %d of %d failed during %s: %s"
                  .formatted(attempt, ATTEMPTS, disturbance, failure));
        }
      }
    }
  }

  private void probe() {
    while (!isClosed) {
      long startNanos = System.nanoTime();
      LockSupport.parkNanos(PROBE_INTERVAL.toNanos());
      for (var member : cluster.members()) {
        try {
          var _ =
              HealthGrpc.newBlockingStub(cluster.channels().to(member.address()))
                  .withDeadlineAfter(PAUSE_MIN)
                  .check(HealthCheckRequest.getDefaultInstance());
        } catch (StatusRuntimeException _) {
          // Only the time matters.
        }
      }
      if (System.nanoTime() - startNanos > PAUSE_MIN.toNanos()) {
        hasPaused = true;
      }
    }
  }

  @Override
  public Optional<String> disturbance() throws InterruptedException {
    close();
    prober.join();
    if (!cluster.members().stream().allMatch(member -> member.process().isAlive())) {
      return Optional.empty();
    }
    // An election that is under way is in the logs after this.
    cluster.awaitReplicated();
    if (electionLines() > electionsBefore) {
      return Optional.of("an election");
    }
    return hasPaused ? Optional.of("a pause") : Optional.empty();
  }

  private long electionLines() {
    return cluster.members().stream()
        .flatMap(member -> member.process().output().lines())
        .filter(line -> ELECTION_MESSAGES.stream().anyMatch(line::contains))
        .count();
  }

  @Override
  public void close() {
    isClosed = true;
  }
}
