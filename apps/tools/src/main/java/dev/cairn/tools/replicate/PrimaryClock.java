package dev.cairn.tools.replicate;

import dev.cairn.base.tso.Timestamps;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// The primary's current timestamp, without waiting for its PD: the last one that PD returned, plus
/// the monotonic time since then. Not thread-safe.
final class PrimaryClock {
  private final Supplier<CompletableFuture<Long>> pd;
  private CompletableFuture<Sample> pending;
  private Sample last;

  private record Sample(long timestamp, long nanos) {}

  PrimaryClock(long now, Supplier<CompletableFuture<Long>> pd) {
    this.pd = pd;
    this.last = new Sample(now, System.nanoTime());
    this.pending = CompletableFuture.completedFuture(last);
  }

  long now() {
    if (pending.isDone()) {
      last = pending.isCompletedExceptionally() ? last : pending.join();
      pending = pd.get().thenApply(timestamp -> new Sample(timestamp, System.nanoTime()));
    }
    return last.timestamp
        + Timestamps.ofMillis(Duration.ofNanos(System.nanoTime() - last.nanos).toMillis());
  }
}
