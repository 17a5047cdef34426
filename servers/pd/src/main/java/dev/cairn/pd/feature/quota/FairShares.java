package dev.cairn.pd.feature.quota;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/// Divides a rate among consumers by max-min fairness: each gets what it wants, up to an equal part
/// of what the more modest ones leave. What nobody wants is divided equally. Not thread-safe.
final class FairShares {
  /// The demand of a consumer that would use any rate.
  static final double UNBOUNDED = Double.POSITIVE_INFINITY;

  private final double shareMin;
  private final long expiryNanos;
  private final Map<Long, Demand> demands = new HashMap<>();

  private record Demand(double rate, long reportedNanos) {}

  /// @param expiry a consumer that is silent for this long no longer gets a share
  /// @param shareMin the part of an equal share that an idle consumer keeps, so that it can start
  ///   while the others use the whole rate
  FairShares(Duration expiry, double shareMin) {
    this.shareMin = shareMin;
    this.expiryNanos = expiry.toNanos();
  }

  /// Records a consumer's demand and returns its share of `total`.
  double update(long consumer, double demand, double total, long nowNanos) {
    demands.values().removeIf(other -> nowNanos - other.reportedNanos > expiryNanos);
    demands.put(consumer, new Demand(demand, nowNanos));
    double[] ascending = demands.values().stream().mapToDouble(Demand::rate).sorted().toArray();
    double floor = shareMin * total / ascending.length;
    double left = total;
    for (int i = 0; i < ascending.length; i++) {
      double equalPart = left / (ascending.length - i);
      if (ascending[i] >= equalPart) {
        return Math.max(floor, Math.min(demand, equalPart));
      }
      left -= ascending[i];
    }
    return Math.max(floor, demand + left / ascending.length);
  }
}
