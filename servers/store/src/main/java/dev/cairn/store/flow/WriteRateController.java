package dev.cairn.store.flow;

/// Turns compaction debt into a write rate: a share of the rate at which the debt arose. The rate
/// moves in small steps, because the debt falls abruptly whenever a compaction ends.
///
/// Not thread-safe.
final class WriteRateController {
  /// A store that was idle when the debt arose starts from this rate.
  private static final double BASE_BYTES_PER_SECOND_MIN = 16 << 20;

  /// The share of the recent peak rate that remains after one update.
  private static final double PEAK_DECAY = 0.9;

  private static final int STEP_DOWN_PERCENT = 5;
  private static final int STEP_UP_PERCENT = 2;
  private static final int PERCENT_MIN = 5;
  private static final int FULL_PERCENT = 100;

  /// Without debt the rate rises to this share, and is then no longer limited.
  private static final int RELEASE_PERCENT = 120;

  private double peak;
  private int percent = RELEASE_PERCENT;

  /// Returns the bytes per second to accept from now on.
  ///
  /// @param pressure the debt, from 0 (no reason to slow down) to 1 (writes must stop)
  /// @param accepted the bytes per second since the previous update
  double update(double pressure, double accepted) {
    if (percent == RELEASE_PERCENT) {
      peak = Math.max(accepted, peak * PEAK_DECAY);
      if (pressure == 0) {
        return WritePacer.UNLIMITED;
      }
      percent = FULL_PERCENT;
    }
    long target =
        pressure == 0
            ? RELEASE_PERCENT
            : Math.max(PERCENT_MIN, Math.round(FULL_PERCENT * (1 - pressure)));
    percent = Math.clamp(target, percent - STEP_DOWN_PERCENT, percent + STEP_UP_PERCENT);
    return percent == RELEASE_PERCENT
        ? WritePacer.UNLIMITED
        : Math.max(peak, BASE_BYTES_PER_SECOND_MIN) * percent / FULL_PERCENT;
  }
}
