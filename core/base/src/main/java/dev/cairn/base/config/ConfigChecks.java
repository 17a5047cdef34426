package dev.cairn.base.config;

import java.time.Duration;

/// Checks for the constructors of configuration records. Every method throws
/// [IllegalArgumentException] with a message that names the key.
public final class ConfigChecks {
  private static final Duration DURATION_MAX = Duration.ofDays(365);

  private ConfigChecks() {}

  public static void requireAtLeastOne(String key, long value) {
    if (value < 1) {
      throw new IllegalArgumentException(key + " must be at least 1, not " + value);
    }
  }

  public static void requireRatio(String key, double value) {
    if (!(value >= 0 && value <= 1)) {
      throw new IllegalArgumentException(key + " must be between 0 and 1, not " + value);
    }
  }

  public static void requireNonZero(String key, ByteSize value) {
    if (value.bytes() == 0) {
      throw new IllegalArgumentException(key + " must not be 0");
    }
  }

  public static void requireDuration(String key, Duration value, Duration min) {
    if (value.compareTo(min) < 0 || value.compareTo(DURATION_MAX) > 0) {
      throw new IllegalArgumentException(
          key + " must be between " + DurationText.of(min) + " and one year");
    }
  }
}
