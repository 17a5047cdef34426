package dev.cairn.cli.ctl;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/// A latency histogram summed over several stores.
final class LatencyHistogram {
  /// Cumulative counts by bucket upper bound in seconds.
  private final NavigableMap<Double, Double> buckets = new TreeMap<>();

  void add(Map<Double, Double> others) {
    others.forEach((bound, count) -> buckets.merge(bound, count, Double::sum));
  }

  double count() {
    return buckets.isEmpty() ? 0 : buckets.lastEntry().getValue();
  }

  /// The upper bound, in seconds, of the bucket that holds this quantile. Infinite beyond the last
  /// bucket; 0 if the histogram is empty.
  double quantile(double fraction) {
    double rank = count() * fraction;
    if (rank == 0) {
      return 0;
    }
    for (var bucket : buckets.entrySet()) {
      if (bucket.getValue() >= rank) {
        return bucket.getKey();
      }
    }
    return Double.POSITIVE_INFINITY;
  }
}
