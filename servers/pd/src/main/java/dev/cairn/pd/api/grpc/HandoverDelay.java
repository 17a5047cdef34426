package dev.cairn.pd.api.grpc;

import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/// Delays the answer "not leader" while this member is the leader, but is starting or has stopped
/// its services. Clients would retry all the time, and take the CPU that the start needs. With the
/// delay, their first retry succeeds. Thread-safe.
final class HandoverDelay {
  private static final Duration DELAY_MAX = Duration.ofMillis(500);
  private static final Duration STEP = Duration.ofMillis(10);

  private final BooleanSupplier isLeader;
  private final AtomicLong installedServices = new AtomicLong();

  /// Runs a refusal at once or later.
  interface Refusals {
    Refusals IMMEDIATE = (refuse, _, _) -> refuse.run();

    /// `isServed` ends the delay early, once the same services would take the call.
    void run(Runnable refuse, BooleanSupplier isServed, ScheduledExecutorService timer);
  }

  HandoverDelay(BooleanSupplier isLeader) {
    this.isLeader = isLeader;
  }

  /// For the services that the port installs next. Their refusals wait until others replace them.
  Refusals forNextServices() {
    long own = installedServices.get() + 1;
    return (refuse, isServed, timer) -> {
      BooleanSupplier isOver =
          () ->
              installedServices.get() > own || isServed.getAsBoolean() || !isLeader.getAsBoolean();
      runLater(isOver, DELAY_MAX.dividedBy(STEP), refuse, timer);
    };
  }

  void onServicesInstalled() {
    installedServices.incrementAndGet();
  }

  private static void runLater(
      BooleanSupplier isOver, long stepsLeft, Runnable refuse, ScheduledExecutorService timer) {
    if (stepsLeft == 0 || isOver.getAsBoolean()) {
      refuse.run();
      return;
    }
    var _ =
        timer.schedule(
            () -> runLater(isOver, stepsLeft - 1, refuse, timer),
            STEP.toNanos(),
            TimeUnit.NANOSECONDS);
  }
}
