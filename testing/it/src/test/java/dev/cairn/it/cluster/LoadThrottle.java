package dev.cairn.it.cluster;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/// Paces the loads of this JVM, which would otherwise take all processor time while their test
/// waits for a timer. They slow down further while the test waits for a server to start, and run at
/// full speed where it asks for that. Thread-safe.
public final class LoadThrottle {
  /// The longest pause between the calls of a thread.
  private static final Duration PAUSE_MAX = Duration.ofMillis(TestSize.of(200, 0));

  private static final Duration PAUSE_MAX_DURING_START = Duration.ofMillis(TestSize.of(1_000, 300));
  private static final AtomicInteger WAITS = new AtomicInteger();

  private static volatile boolean isAtFullSpeed;

  private LoadThrottle() {}

  /// Lets calls overlap as much as they can during these steps, which should be few or short.
  public static void atFullSpeed(Runnable steps) {
    boolean before = isAtFullSpeed;
    isAtFullSpeed = true;
    try {
      steps.run();
    } finally {
      isAtFullSpeed = before;
    }
  }

  static void during(Runnable waitForStart) {
    WAITS.incrementAndGet();
    try {
      waitForStart.run();
    } finally {
      WAITS.decrementAndGet();
    }
  }

  /// Called by each thread of a load between its calls.
  public static void pauseBetweenCalls() {
    if (isAtFullSpeed) {
      return;
    }
    var longest = WAITS.get() > 0 ? PAUSE_MAX_DURING_START : PAUSE_MAX;
    LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(longest.toNanos() + 1));
  }
}
