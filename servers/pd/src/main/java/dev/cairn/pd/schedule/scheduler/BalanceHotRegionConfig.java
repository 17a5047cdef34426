package dev.cairn.pd.schedule.scheduler;

/// The configuration of `balance-hot-region-scheduler`.
///
/// @param srcToleranceRatio Load moves only off a store whose load exceeds the average times this.
///   At least 1.
/// @param dstToleranceRatio Load moves only to a store whose load is below the average divided by
///   this. At least 1.
/// @param minHotByteRate A hot Region moves only if its reads or writes exceed this many bytes per
///   second.
public record BalanceHotRegionConfig(
    double srcToleranceRatio, double dstToleranceRatio, double minHotByteRate)
    implements SchedulerConfig {
  static final BalanceHotRegionConfig DEFAULT =
      new BalanceHotRegionConfig(
          /* srcToleranceRatio= */ 1.05, /* dstToleranceRatio= */ 1.05, /* minHotByteRate= */ 100);

  public BalanceHotRegionConfig {
    if (!(srcToleranceRatio >= 1 && dstToleranceRatio >= 1)) {
      throw new IllegalArgumentException(
          "src-tolerance-ratio and dst-tolerance-ratio must be at least 1");
    }
    if (!(minHotByteRate >= 0)) {
      throw new IllegalArgumentException("min-hot-byte-rate must not be negative");
    }
  }
}
