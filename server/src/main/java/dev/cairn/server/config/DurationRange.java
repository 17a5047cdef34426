package dev.cairn.server.config;

import dev.cairn.base.config.DurationText;
import java.time.Duration;

/// Validates settings that are timeouts or intervals.
final class DurationRange {
  private static final Duration MAX = Duration.ofDays(365);

  private DurationRange() {}

  static void check(String key, Duration value, Duration min) {
    if (value.compareTo(min) < 0 || value.compareTo(MAX) > 0) {
      throw new IllegalArgumentException(
          key + " must be between " + DurationText.of(min) + " and one year");
    }
  }
}
