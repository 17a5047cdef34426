package dev.cairn.cli.ctl;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/// A latency histogram summed over several stores.
final class Latencies {
  /// Cumulative counts by bucket upper bound in seconds.
  private final NavigableMap<Double, Double> upTo = new TreeMap<>();

  void add(Map<Double, Double> others) {
    others.forEach((bound, count) -> upTo.merge(bound, count, Double::sum));
  }

  double count() {
    return upTo.isEmpty() ? 0 : upTo.lastEntry().getValue();
  }

  /// The upper bound, in seconds, of the bucket that holds this quantile. Infinite beyond the last
  /// bucket; 0 if the histogram is empty.
  double quantile(double part) {
    double wanted = count() * part;
    if (wanted == 0) {
      return 0;
    }
    for (var bucket : upTo.entrySet()) {
      if (bucket.getValue() >= wanted) {
        return bucket.getKey();
      }
    }
    return Double.POSITIVE_INFINITY;
  }
}
