package dev.cairn.pd.schedule.scheduler;

import dev.cairn.pd.cluster.StoreInfo;

/// Scores stores by Region size and free space.
///
/// With enough free space, the score is `R * (1 + 256 * (ln C - ln(A - F + 1)) / (C - A + F - 1))`.
/// R is the size of the store's Regions in MiB, C and A are its disk's capacity and free space in
/// GiB, and `F = max(50, C * (1 - low-space-ratio))`. The factor grows slowly as the disk fills, up
/// to `1 + 256 * ln C / C` at A = F. A replica may move only if the source still scores higher than
/// the target after allowing for running operators and a tolerance on both sides. The tolerance is
/// at least the replica's own size, so that the target does not become the source of the next move.
///
/// If either store has less than F free, free space decides first: the replica moves if the target
/// has clearly more, and never if it has clearly less. The gap between these two thresholds exceeds
/// the noise, so replicas do not oscillate between stores that share a disk or report at different
/// times.
final class RegionScorer {
  /// The minimum store weight, which avoids division by zero.
  static final double WEIGHT_MIN = 1e-6;

  private static final double MEBIBYTE = 1 << 20;
  private static final double MEBIBYTES_PER_GIBIBYTE = 1 << 10;
  private static final double GIBIBYTE = 1 << 30;
  private static final double LOW_SPACE_GIBIBYTES = 50;
  private static final double SPACE_FACTOR = 256;

  /// Amplifies operator influence, so that many small Regions do not pass for one large one.
  private static final double INFLUENCE_FACTOR = 5;

  private static final double TOLERANCE_PER_REGION = 0.005;

  private final SchedulerClusterView view;
  private final double lowSpaceRatio;
  private final double tolerance;

  RegionScorer(SchedulerClusterView view) {
    this.view = view;
    this.lowSpaceRatio = view.config().lowSpaceRatio();
    double ratio = view.tolerantSizeRatio();
    if (ratio == 0) {
      int maxPeers =
          view.stores().stream().mapToInt(s -> view.storeTotals(s.id()).peers()).max().orElse(0);
      ratio = Math.max(1, maxPeers * TOLERANCE_PER_REGION);
    }
    this.tolerance = averageMebibytes(view) * ratio;
  }

  static double averageMebibytes(SchedulerClusterView view) {
    long bytes = 0;
    long peers = 0;
    for (StoreInfo store : view.stores()) {
      bytes += view.storeTotals(store.id()).peerBytes();
      peers += view.storeTotals(store.id()).peers();
    }
    return peers == 0 ? 0 : bytes / MEBIBYTE / peers;
  }

  /// The store's score after the running operators finish.
  double score(StoreInfo store) {
    return weightedScore(store, view.influence(store.id()).peerBytes() / MEBIBYTE);
  }

  /// Whether a replica of `bytes` should move. If false for 0, it is false for any size.
  boolean shouldBalance(StoreInfo source, StoreInfo target, long bytes) {
    if (freeSpace(source) < lowSpaceThreshold(source)
        || freeSpace(target) < lowSpaceThreshold(target)) {
      double gap = freeSpace(target) - freeSpace(source);
      double significantGap = Math.max(1, 4 * tolerance / MEBIBYTES_PER_GIBIBYTE);
      double gapAfter = gap - 2 * (bytes / GIBIBYTE);
      if (gap > 2 * significantGap) {
        return gapAfter >= 0;
      }
      if (gap < -significantGap || gapAfter < -2 * significantGap) {
        return false;
      }
    }
    double outgoing = Math.min(0, view.influence(source.id()).peerBytes()) / MEBIBYTE;
    double incoming = Math.max(0, view.influence(target.id()).peerBytes()) / MEBIBYTE;
    double margin = Math.max(tolerance, bytes / MEBIBYTE);
    return weightedScore(source, INFLUENCE_FACTOR * outgoing - margin)
        > weightedScore(target, INFLUENCE_FACTOR * incoming + margin);
  }

  /// In GiB. A store that reports no capacity is treated as never full.
  private static double capacity(StoreInfo store) {
    return store.stats().capacity() / GIBIBYTE;
  }

  private double freeSpace(StoreInfo store) {
    return (store.stats().available() - view.influence(store.id()).peerBytes()) / GIBIBYTE;
  }

  private double lowSpaceThreshold(StoreInfo store) {
    double capacity = capacity(store);
    return capacity < 1
        ? Double.NEGATIVE_INFINITY
        : Math.max(LOW_SPACE_GIBIBYTES, capacity * (1 - lowSpaceRatio));
  }

  private double weightedScore(StoreInfo store, double delta) {
    double size = Math.max(0, view.storeTotals(store.id()).peerBytes() / MEBIBYTE + delta);
    return size * spaceFactor(store) / Math.max(store.tuning().regionWeight(), WEIGHT_MIN);
  }

  private double spaceFactor(StoreInfo store) {
    double capacity = capacity(store);
    double free = freeSpace(store);
    if (capacity < 1 || free >= capacity) {
      return 1;
    }
    double threshold = lowSpaceThreshold(store);
    if (free <= threshold) {
      return 1 + SPACE_FACTOR * Math.log(capacity) / capacity;
    }
    double logRatio = Math.log(capacity) - Math.log(free - threshold + 1);
    return 1 + SPACE_FACTOR * logRatio / (capacity - free + threshold - 1);
  }
}
