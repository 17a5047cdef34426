package dev.cairn.backup.full;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loop;
import dev.cairn.base.rate.TokenBucket;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/// Paces the scans of one job, reports their progress, and stops them when the job is cancelled.
/// Thread-safe.
final class Throttle {
  private static final long STEP_BYTES_MAX = 1 << 20;
  private static final int STEPS_PER_SECOND = 10;
  private static final double NANOS_PER_SECOND = 1e9;

  /// A scan that was held up, for example by an upload, may catch up by this much.
  private static final long BURST_NANOS = 500_000_000;

  private final long bytesPerSecond;
  private final long stepBytes;
  private final Clock clock;
  private final Loop loop;
  private final LongConsumer onProgress;
  private final Set<CompletableFuture<Boolean>> waits = new HashSet<>();
  private final TokenBucket time;
  private volatile boolean cancelled;

  /// @param bytesPerSecond 0 for no limit
  /// @param onProgress runs on `loop`
  Throttle(long bytesPerSecond, Clock clock, Loop loop, LongConsumer onProgress) {
    this.bytesPerSecond = bytesPerSecond;
    this.stepBytes =
        bytesPerSecond == 0
            ? STEP_BYTES_MAX
            : Math.clamp(bytesPerSecond / STEPS_PER_SECOND, 1, STEP_BYTES_MAX);
    this.clock = clock;
    this.loop = loop;
    this.onProgress = onProgress;
    this.time = TokenBucket.ofTime(BURST_NANOS, clock.monotonicNanos());
  }

  /// Counts the bytes of one scan. Its methods block while the job is ahead of the rate, and throw
  /// [CancellationException] once it is cancelled.
  final class Meter {
    private long bytes;

    void add(int count) {
      bytes += count;
      if (bytes >= stepBytes) {
        flush();
      }
    }

    void flush() {
      long step = bytes;
      bytes = 0;
      if (step > 0) {
        loop.execute(() -> onProgress.accept(step));
      }
      if (!reserve(step).join()) {
        throw new CancellationException();
      }
    }
  }

  Meter newMeter() {
    return new Meter();
  }

  /// Completes with true when the rate allows `bytes`, or with false when the job is cancelled.
  synchronized CompletableFuture<Boolean> reserve(long bytes) {
    if (cancelled || bytesPerSecond == 0) {
      return CompletableFuture.completedFuture(!cancelled);
    }
    long now = clock.monotonicNanos();
    time.take(bytes * NANOS_PER_SECOND / bytesPerSecond, now);
    return after(time.debtNanos(now));
  }

  /// Blocks, and reports that the job is alive. Throws [CancellationException] once it is
  /// cancelled.
  void pause(Duration length) {
    loop.execute(() -> onProgress.accept(0));
    if (!after(length.toNanos()).join()) {
      throw new CancellationException();
    }
  }

  private synchronized CompletableFuture<Boolean> after(long waitNanos) {
    if (cancelled || waitNanos == 0) {
      return CompletableFuture.completedFuture(!cancelled);
    }
    var wait = new CompletableFuture<Boolean>();
    waits.removeIf(CompletableFuture::isDone);
    waits.add(wait);
    loop.schedule(Duration.ofNanos(waitNanos), () -> wait.complete(true));
    return wait;
  }

  synchronized void cancel() {
    cancelled = true;
    waits.forEach(wait -> wait.complete(false));
  }

  boolean isCancelled() {
    return cancelled;
  }
}
