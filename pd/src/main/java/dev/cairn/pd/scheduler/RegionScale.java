package dev.cairn.pd.scheduler;

import dev.cairn.pd.cluster.Store;

/// Scores stores by Region size and free space.
///
/// With enough free space, the score is `R * (1 + 256 * (ln C - ln(A - F + 1)) / (C - A + F - 1))`.
/// R is the size of the store's Regions in MiB, C and A are its disk's capacity and free space in
/// GiB, and `F = max(50, C * (1 - low-space-ratio))`. The factor grows slowly as the disk fills, up
/// to `1 + 256 * ln C / C` at A = F. A replica may move only if the source still scores higher than
/// the target after allowing for running operators and a tolerance on both sides.
///
/// If either store has less than F free, free space decides first: the replica moves if the target
/// has clearly more, and never if it has clearly less. The gap between these two thresholds exceeds
/// the noise, so replicas do not oscillate between stores that share a disk or report at different
/// times.
final class RegionScale {
  /// The minimum store weight, which avoids division by zero.
  static final double WEIGHT_MIN = 1e-6;

  private static final double MEBIBYTE = 1 << 20;
  private static final double MEBIBYTES_PER_GIBIBYTE = 1 << 10;
  private static final double GIBIBYTE = 1 << 30;
  private static final double SPACE_WORRYING = 50;
  private static final double SPACE_FACTOR = 256;

  /// Amplifies operator influence, so that many small Regions do not pass for one large one.
  private static final double PLEDGE_FACTOR = 5;

  private static final double TOLERANCE_PER_REGION = 0.005;

  private final ClusterView view;
  private final double lowSpaceRatio;
  private final double tolerance;

  RegionScale(ClusterView view) {
    this.view = view;
    this.lowSpaceRatio = view.config().lowSpaceRatio();
    double ratio = view.tolerantSizeRatio();
    if (ratio == 0) {
      int most = view.stores().stream().mapToInt(s -> view.held(s.id()).peers()).max().orElse(0);
      ratio = Math.max(1, most * TOLERANCE_PER_REGION);
    }
    this.tolerance = averageMebibytes(view) * ratio;
  }

  static double averageMebibytes(ClusterView view) {
    long bytes = 0;
    long peers = 0;
    for (Store store : view.stores()) {
      bytes += view.held(store.id()).peerBytes();
      peers += view.held(store.id()).peers();
    }
    return peers == 0 ? 0 : bytes / MEBIBYTE / peers;
  }

  /// The store's score after the running operators finish.
  double score(Store store) {
    return weighed(store, view.pledged(store.id()).peerBytes() / MEBIBYTE);
  }

  boolean isHeavier(Store source, Store target) {
    if (free(source) < worrying(source) || free(target) < worrying(target)) {
      double gap = free(target) - free(source);
      double notable = Math.max(1, 4 * tolerance / MEBIBYTES_PER_GIBIBYTE);
      if (gap > 2 * notable || gap < -notable) {
        return gap > 0;
      }
    }
    double leaving = Math.min(0, view.pledged(source.id()).peerBytes()) / MEBIBYTE;
    double coming = Math.max(0, view.pledged(target.id()).peerBytes()) / MEBIBYTE;
    return weighed(source, PLEDGE_FACTOR * leaving - tolerance)
        > weighed(target, PLEDGE_FACTOR * coming + tolerance);
  }

  /// In GiB. A store that reports no capacity is treated as never full.
  private static double capacity(Store store) {
    return store.stats().capacity() / GIBIBYTE;
  }

  private double free(Store store) {
    return (store.stats().available() - view.pledged(store.id()).peerBytes()) / GIBIBYTE;
  }

  private double worrying(Store store) {
    double capacity = capacity(store);
    return capacity < 1
        ? Double.NEGATIVE_INFINITY
        : Math.max(SPACE_WORRYING, capacity * (1 - lowSpaceRatio));
  }

  private double weighed(Store store, double delta) {
    double size = Math.max(0, view.held(store.id()).peerBytes() / MEBIBYTE + delta);
    return size * factor(store) / Math.max(view.regionWeight(store), WEIGHT_MIN);
  }

  private double factor(Store store) {
    double capacity = capacity(store);
    double free = free(store);
    if (capacity < 1 || free >= capacity) {
      return 1;
    }
    double worrying = worrying(store);
    if (free <= worrying) {
      return 1 + SPACE_FACTOR * Math.log(capacity) / capacity;
    }
    double gone = Math.log(capacity) - Math.log(free - worrying + 1);
    return 1 + SPACE_FACTOR * gone / (capacity - free + worrying - 1);
  }
}
