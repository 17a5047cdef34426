package dev.cairn.it.cluster;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/// Slows the loads of this JVM while the test waits for a server to start, which needs the
/// processor. At all other times they run at full speed. Thread-safe.
public final class LoadThrottle {
  private static final Duration PAUSE_MAX = Duration.ofMillis(200);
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
    if (WAITS.get() > 0) {
      LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(PAUSE_MAX.toNanos()));
    }
  }
}
