package dev.cairn.base.env;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// Estimates a pool's queueing delay as queued tasks times mean task duration, divided by the
/// thread count. Thread-safe.
public final class QueueLoad {
  private static final long NANOS_PER_MILLI = 1_000_000;

  /// Each sample has a weight of 1/8 in the exponential moving average.
  private static final int SMOOTHING = 8;

  private final Clock clock;
  private final int threads;
  private final AtomicInteger waiting = new AtomicInteger();
  private final AtomicLong meanNanos = new AtomicLong();

  /// Creates an estimator for a pool of `threads` threads.
  public QueueLoad(Clock clock, int threads) {
    this.clock = clock;
    this.threads = threads;
  }

  /// Counts `task` as queued and wraps it for timing. Either run the result or call [#notQueued].
  public Runnable queued(Runnable task) {
    waiting.incrementAndGet();
    return () -> {
      waiting.decrementAndGet();
      long startNanos = clock.monotonicNanos();
      task.run();
      long elapsedNanos = clock.monotonicNanos() - startNanos;
      meanNanos.updateAndGet(mean -> mean + (elapsedNanos - mean) / SMOOTHING);
    };
  }

  /// Undoes [#queued] for a task that the queue rejected.
  public void notQueued() {
    waiting.decrementAndGet();
  }

  /// How long a task queued now is expected to wait.
  public long estimatedWaitMillis() {
    return waiting.get() * meanNanos.get() / threads / NANOS_PER_MILLI;
  }
}
