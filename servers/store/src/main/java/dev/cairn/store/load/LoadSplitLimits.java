package dev.cairn.store.load;

import java.time.Duration;

/// The thresholds of load-based splitting.
///
/// @param readsPerSecond reads per second at which a Region is hot
/// @param bytesPerSecond bytes read per second at which a Region is hot
/// @param detectTimes how many consecutive checks must find it hot
/// @param samples how many reads are sampled between two checks
/// @param samplesMin the total number of samples needed to choose a split key
/// @param imbalance rejects a key whose left and right reads differ by this share of their sum, 0
///   to 1
/// @param crossing rejects a key that this share of all reads spans, 0 to 1
public record LoadSplitLimits(
    long readsPerSecond,
    long bytesPerSecond,
    int detectTimes,
    int samples,
    int samplesMin,
    double imbalance,
    double crossing) {
  /// The upstream defaults.
  public static final LoadSplitLimits DEFAULT =
      new LoadSplitLimits(3000, 30L << 20, 10, 20, 100, 0.8, 0.5);

  /// The interval between checks.
  public static final Duration INTERVAL = Duration.ofSeconds(1);
}
