package dev.cairn.pd.schedule.scheduler;

import dev.cairn.pd.cluster.RegionsInfo.StoreTotals;
import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.config.ScheduleConfig.LeaderPolicy;

/// Scores stores by leader count or leader size.
///
/// A leader may move only if the source still scores higher than the target after allowing for
/// running operators and a tolerance on both sides. The tolerance covers the leader that moves, so
/// no transfer triggers the opposite one.
final class LeaderScorer {
  private static final double MEBIBYTE = 1 << 20;
  private static final double TOLERANT_COUNT = 5;

  /// With less, a difference of one leader would move back and forth.
  private static final double TOLERANT_COUNT_MIN = 0.5;

  private final SchedulerClusterView view;
  private final boolean bySize;
  private final double tolerance;

  LeaderScorer(SchedulerClusterView view) {
    this.view = view;
    var config = view.config();
    this.bySize = config.leaderSchedulePolicy() == LeaderPolicy.SIZE;
    double ratio = view.tolerantSizeRatio();
    this.tolerance =
        bySize
            ? RegionScorer.averageMebibytes(view) * Math.max(1, ratio)
            : ratio > 0 ? Math.max(ratio, TOLERANT_COUNT_MIN) : TOLERANT_COUNT;
  }

  double score(StoreInfo store) {
    return weightedScore(
        store, amount(view.storeTotals(store.id())) + amount(view.influence(store.id())));
  }

  /// Whether the leader of a Region of `bytes` should move. If false for 0, it is false for any
  /// size.
  boolean shouldBalance(StoreInfo source, StoreInfo target, long bytes) {
    double margin = bySize ? Math.max(tolerance, bytes / MEBIBYTE) : tolerance;
    double outgoing = Math.min(0, amount(view.influence(source.id())));
    double incoming = Math.max(0, amount(view.influence(target.id())));
    return weightedScore(source, amount(view.storeTotals(source.id())) + outgoing - margin)
        > weightedScore(target, amount(view.storeTotals(target.id())) + incoming + margin);
  }

  private double amount(StoreTotals totals) {
    return bySize ? totals.leaderBytes() / MEBIBYTE : totals.leaders();
  }

  private double weightedScore(StoreInfo store, double amount) {
    return amount / Math.max(store.tuning().leaderWeight(), RegionScorer.WEIGHT_MIN);
  }
}
