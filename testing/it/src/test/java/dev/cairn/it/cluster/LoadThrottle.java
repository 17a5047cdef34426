package dev.cairn.it.cluster;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/// Paces the loads of this JVM, which would otherwise take all processor time while their test
/// waits for a timer. They slow down further while the test waits for a server to start.
/// Thread-safe.
public final class LoadThrottle {
  /// The longest pause between the calls of a thread. The soak tier sets it to 0.
  private static final Duration PAUSE_MAX = Duration.ofMillis(Long.getLong("it.load-pause", 40));

  private static final Duration PAUSE_MAX_DURING_START = Duration.ofMillis(300);
  private static final AtomicInteger WAITS = new AtomicInteger();

  private LoadThrottle() {}

  static void during(Runnable waitForStart) {
    WAITS.incrementAndGet();
    try {
      waitForStart.run();
    } finally {
      WAITS.decrementAndGet();
    }
  }

  /// Called by each thread of a load between its calls.
  public static void pauseIfThrottled() {
    var longest = WAITS.get() > 0 ? PAUSE_MAX_DURING_START : PAUSE_MAX;
    LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(longest.toNanos() + 1));
  }
}
