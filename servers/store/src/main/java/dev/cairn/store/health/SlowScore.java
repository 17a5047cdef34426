package dev.cairn.store.health;

import dev.cairn.store.config.DiskSettings;
import java.util.Arrays;

/// Scores one disk from samples taken every 100 ms. The score is the higher of two:
///
/// - **Sustained latency.** A sample counts 0 up to a quarter of the slow threshold and 1 at the
///   threshold. The score is 100 when the last five seconds average two thirds.
/// - **Age of the oldest blocked operation**, which scores 100 at the hang threshold.
///
/// Not thread-safe.
final class SlowScore {
  private static final int WINDOW = 50;
  private static final double SATURATION = 2.0 / 3;

  /// A disk that is slow only under load looks fast once its leaders have left. It advertises the
  /// slow threshold for a minute, or leaders would move back and forth between such disks.
  private static final int OVERLOAD_HOLD_SAMPLES = 600;

  private final long[] window = new long[WINDOW];
  private int next;
  private int overloadHold;

  /// @param probeMillis how long the last finished probe took
  /// @param blockedMillis the age of the oldest blocked operation, probes included
  DiskState sample(long probeMillis, long blockedMillis, DiskSettings thresholds) {
    long slowMillis = thresholds.slowThreshold().toMillis();
    long hangMillis = thresholds.hangThreshold().toMillis();
    long current = Math.max(probeMillis, blockedMillis);
    window[next] = current;
    next = (next + 1) % WINDOW;

    int sustained = score(meanSeverity(slowMillis) / SATURATION);
    long median = sustained == 1 ? current : median();
    long lower = Math.min(current, median);
    boolean hung = blockedMillis >= hangMillis;
    boolean slow = sustained >= DiskState.SLOW_SCORE && lower >= slowMillis / 2;
    boolean overloaded = slow && !hung && probeMillis < slowMillis / 2;
    overloadHold = overloaded ? OVERLOAD_HOLD_SAMPLES : Math.max(0, overloadHold - 1);

    long latency = Math.max(Math.max(current, median), overloadHold > 0 ? slowMillis : 0);
    long degraded = hung ? blockedMillis : slow ? lower : 0;
    return new DiskState(
        Math.max(sustained, score((double) blockedMillis / hangMillis)), latency, degraded, hung);
  }

  private double meanSeverity(long slowMillis) {
    double floor = slowMillis / 4.0;
    double sum = 0;
    for (long millis : window) {
      if (millis > floor) {
        sum += Math.min(1, (millis - floor) / (slowMillis - floor));
      }
    }
    return sum / WINDOW;
  }

  private long median() {
    long[] sorted = window.clone();
    Arrays.sort(sorted);
    return sorted[WINDOW / 2];
  }

  private static int score(double share) {
    return Math.clamp((long) (share * DiskState.MAX_SCORE), 1, DiskState.MAX_SCORE);
  }
}
