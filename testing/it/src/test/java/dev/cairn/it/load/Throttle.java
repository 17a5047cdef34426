package dev.cairn.it.load;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

/// Runs a load at full speed while the test waits for its progress, and for a moment afterwards, so
/// that the fault which follows meets calls in flight. At other times, as while a server starts,
/// the load pauses between its calls and leaves the processor to others. Thread-safe.
final class Throttle {
  private static final Duration FULL_SPEED_PERIOD = Duration.ofMillis(400);
  private static final Duration PAUSE_MAX = Duration.ofMillis(300);

  private volatile long fullSpeedUntilNanos = System.nanoTime();

  /// Notes that the test has asked for the load's progress.
  void onProgressQuery() {
    fullSpeedUntilNanos = System.nanoTime() + FULL_SPEED_PERIOD.toNanos();
  }

  /// Called by each thread of the load between its calls.
  void pause() {
    if (System.nanoTime() - fullSpeedUntilNanos > 0) {
      LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(PAUSE_MAX.toNanos()));
    }
  }
}
