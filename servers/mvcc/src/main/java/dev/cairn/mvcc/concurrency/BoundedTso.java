package dev.cairn.mvcc.concurrency;

import dev.cairn.base.env.Loop;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/// Gets timestamps for client requests, which must not wait as long as a call to PD may take. It
/// fails after a second, and at once while an earlier call is overdue. Thread-safe.
public final class BoundedTso implements Supplier<CompletionStage<Long>> {
  private static final Duration WAIT_MAX = Duration.ofSeconds(1);

  private final Loop timers;
  private final Supplier<? extends CompletionStage<Long>> tso;
  private final AtomicInteger overdueCalls = new AtomicInteger();

  /// `tso` gets a new timestamp from PD on each call, and eventually fails if PD does not respond.
  public BoundedTso(Loop timers, Supplier<? extends CompletionStage<Long>> tso) {
    this.timers = timers;
    this.tso = tso;
  }

  @Override
  public CompletionStage<Long> get() {
    if (overdueCalls.get() > 0) {
      return CompletableFuture.failedFuture(timeout());
    }
    var call = tso.get();
    var result = new CompletableFuture<Long>();
    var timer =
        timers.schedule(
            WAIT_MAX,
            () -> {
              overdueCalls.incrementAndGet();
              var _ = call.whenComplete((_, _) -> overdueCalls.decrementAndGet());
              result.completeExceptionally(timeout());
            });
    var _ =
        call.whenComplete((timestamp, failure) -> {
          timer.cancel();
          var _ =
              failure == null ? result.complete(timestamp) : result.completeExceptionally(failure);
        });
    return result;
  }

  private static TimeoutException timeout() {
    return new TimeoutException("no timestamp from PD within " + WAIT_MAX.toMillis() + " ms");
  }
}
