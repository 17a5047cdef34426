package dev.cairn.benchmarks.harness;

import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/// An open-loop load: calls start at a fixed rate, however long earlier ones take.
public final class FixedRate {
  private FixedRate() {}

  /// Returns the latencies of the successful calls in nanoseconds, each from the time at which it
  /// was due. `call` gets the number of the call.
  public static Histogram offer(
      double perSecond, int seconds, IntFunction<CompletableFuture<?>> call) {
    var latencies = new Recorder(3);
    var calls = new ArrayList<CompletableFuture<?>>();
    long start = System.nanoTime();
    for (int i = 0; i < perSecond * seconds; i++) {
      long due = start + (long) (i * 1e9 / perSecond);
      while (System.nanoTime() - due < 0) {
        LockSupport.parkNanos(due - System.nanoTime());
      }
      calls.add(call.apply(i).thenRun(() -> latencies.recordValue(System.nanoTime() - due)));
    }
    calls.forEach(started -> started.handle((_, _) -> true).join());
    return latencies.getIntervalHistogram();
  }
}
