package dev.cairn.it.control;

import dev.cairn.it.cluster.ExternalProgram;
import dev.cairn.it.cluster.RealCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The container of one Pod of a [StandInKubelet]. It is restarted when it exits.
final class StandInContainer implements AutoCloseable {
  private static final Duration BACK_OFF = Duration.ofSeconds(5);

  private @Nullable ExternalProgram process;
  private @Nullable Instant restartTime;
  private int restarts;
  private int lastExitCode;
  private boolean hasStarted;

  /// Starts or restarts the process if that is due, and returns the container's status.
  PodStatusPatch sync(
      Supplier<ExternalProgram> launch,
      BooleanSupplier startupProbe,
      BooleanSupplier readinessProbe) {
    if (process != null && process.hasExited()) {
      if (restartTime == null) {
        lastExitCode = process.awaitExit(RealCluster.DEADLINE);
        restartTime = Instant.now().plus(BACK_OFF);
      }
      if (Instant.now().isBefore(restartTime)) {
        return PodStatusPatch.crashing(restarts, lastExitCode);
      }
      close();
      process = null;
      restartTime = null;
      hasStarted = false;
      restarts++;
    }
    if (process == null) {
      process = launch.get();
    }
    hasStarted = hasStarted || startupProbe.getAsBoolean();
    boolean isReady = hasStarted && readinessProbe.getAsBoolean();
    return new PodStatusPatch("", hasStarted, isReady, restarts, lastExitCode);
  }

  /// The exit code of the last run that has been seen to end; 0 if there is none.
  int lastExitCode() {
    return lastExitCode;
  }

  /// Sends SIGTERM, and waits for the exit.
  void stop() {
    if (process != null && process.isAlive()) {
      process.stop(RealCluster.DEADLINE);
    }
  }

  String logTail() {
    return process == null ? "" : process.logTail(30);
  }

  @Override
  public void close() {
    if (process != null) {
      process.close();
    }
  }
}
