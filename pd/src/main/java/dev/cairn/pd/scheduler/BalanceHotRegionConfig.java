package dev.cairn.pd.scheduler;

/// The configuration of `balance-hot-region-scheduler`.
///
/// @param srcToleranceRatio a source store's load must exceed the average times this
/// @param dstToleranceRatio a target store's load must be below the average divided by this
public record BalanceHotRegionConfig(double srcToleranceRatio, double dstToleranceRatio)
    implements SchedulerConfig {
  static final BalanceHotRegionConfig DEFAULT =
      new BalanceHotRegionConfig(/* srcToleranceRatio= */ 1.05, /* dstToleranceRatio= */ 1.05);

  public BalanceHotRegionConfig {
    if (!(srcToleranceRatio >= 1 && dstToleranceRatio >= 1)) {
      throw new IllegalArgumentException(
          "src-tolerance-ratio and dst-tolerance-ratio must be at least 1");
    }
  }
}
