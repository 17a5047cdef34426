package dev.cairn.pd.schedule.driver;

import dev.cairn.base.env.Clock;
import dev.cairn.rpc.placement.RequestTotals;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;

/// Compares the stores' latencies for client requests between their last two heartbeats. Reads are
/// compared with reads, and writes with writes. Not thread-safe.

final class RequestLatencies {
  /// Fewer requests say nothing about a store.
  private static final int REQUESTS_MIN = 20;

  private static final double QUANTILE = 0.9;

  /// The bucket that ends at 25.6 ms. Up to that, a store is fast enough whatever the others do.
  private static final int FAST_BUCKET = 9;

  /// A difference of two buckets means more than twice the latency, and about four times.
  private static final int SLOWER_BUCKETS = 2;

  private static final int UNKNOWN = -1;
  private static final Duration AGE_MAX = Duration.ofMinutes(1);

  private final Clock clock;
  private final Map<Long, Sample> samples = new HashMap<>();

  private record Sample(RequestTotals totals, long nanos, int readBucket, int writeBucket) {}

  RequestLatencies(Clock clock) {
    this.clock = clock;
  }

  void record(long store, RequestTotals totals) {
    long now = clock.monotonicNanos();
    samples.values().removeIf(sample -> now - sample.nanos > AGE_MAX.toNanos());
    var last = samples.get(store);
    var before = last == null ? totals : last.totals;
    samples.put(
        store,
        new Sample(
            totals,
            now,
            quantileBucket(before.reads(), totals.reads()),
            quantileBucket(before.writes(), totals.writes())));
  }

  /// Discards the totals of a store's previous process.
  void forget(long store) {
    samples.remove(store);
  }

  /// Whether the store is clearly slower than every other store that has requests, if there is one.
  boolean isSlowest(long store) {
    return isSlowest(store, Sample::readBucket) || isSlowest(store, Sample::writeBucket);
  }

  private boolean isSlowest(long store, ToIntFunction<Sample> bucket) {
    var sample = samples.get(store);
    int own = sample == null ? UNKNOWN : bucket.applyAsInt(sample);
    int others =
        samples.entrySet().stream()
            .filter(entry -> entry.getKey() != store)
            .map(Map.Entry::getValue)
            .mapToInt(bucket)
            .max()
            .orElse(UNKNOWN);
    return own > FAST_BUCKET && others != UNKNOWN && own >= others + SLOWER_BUCKETS;
  }

  private static int quantileBucket(List<Long> before, List<Long> after) {
    long total =
        IntStream.range(0, after.size()).mapToLong(i -> after.get(i) - before.get(i)).sum();
    long seen = 0;
    for (int i = 0; total >= REQUESTS_MIN && i < after.size(); i++) {
      seen += after.get(i) - before.get(i);
      if (seen >= QUANTILE * (double) total) {
        return i;
      }
    }
    return UNKNOWN;
  }
}
