package dev.cairn.dashboard;

import java.time.Duration;
import java.util.Locale;

/// Formats numbers for the sentences that the dashboard shows.
final class Wording {
  private Wording() {}

  /// Such as `1 Region` or `1,200 Regions`.
  static String count(long count, String noun) {
    return String.format(Locale.ROOT, "%,d %s%s", count, noun, count == 1 ? "" : "s");
  }

  /// Rounded down to one unit, such as `45 s` or `3 h`.
  static String duration(long millis) {
    var duration = Duration.ofMillis(millis);
    if (duration.toHours() >= 2) {
      return duration.toHours() + " h";
    }
    return duration.toMinutes() >= 2 ? duration.toMinutes() + " min" : duration.toSeconds() + " s";
  }
}
