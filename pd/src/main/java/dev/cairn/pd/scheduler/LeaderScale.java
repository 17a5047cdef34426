package dev.cairn.pd.scheduler;

import dev.cairn.pd.cluster.Regions.Tally;
import dev.cairn.pd.cluster.Store;
import dev.cairn.pd.config.ScheduleConfig.LeaderPolicy;

/// Scores stores by leader count or leader size.
///
/// A leader may move only if the source still scores higher than the target after allowing for
/// running operators and a tolerance on both sides. No transfer therefore triggers the opposite
/// one.
final class LeaderScale {
  private static final double MEBIBYTE = 1 << 20;
  private static final double TOLERANT_COUNT = 5;

  private final ClusterView view;
  private final boolean bySize;
  private final double tolerance;

  LeaderScale(ClusterView view) {
    this.view = view;
    var config = view.config();
    this.bySize = config.leaderSchedulePolicy() == LeaderPolicy.SIZE;
    double ratio = view.tolerantSizeRatio();
    this.tolerance =
        bySize
            ? RegionScale.averageMebibytes(view) * Math.max(1, ratio)
            : ratio > 0 ? ratio : TOLERANT_COUNT;
  }

  double score(Store store) {
    return weighed(store, amount(view.held(store.id())) + amount(view.pledged(store.id())));
  }

  boolean isHeavier(Store source, Store target) {
    double leaving = Math.min(0, amount(view.pledged(source.id())));
    double coming = Math.max(0, amount(view.pledged(target.id())));
    return weighed(source, amount(view.held(source.id())) + leaving - tolerance)
        > weighed(target, amount(view.held(target.id())) + coming + tolerance);
  }

  private double amount(Tally tally) {
    return bySize ? tally.leaderBytes() / MEBIBYTE : tally.leaders();
  }

  private double weighed(Store store, double amount) {
    return amount / Math.max(view.leaderWeight(store), RegionScale.WEIGHT_MIN);
  }
}
