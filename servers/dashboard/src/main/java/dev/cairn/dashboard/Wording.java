package dev.cairn.dashboard;

import java.time.Duration;
import java.util.Locale;
import java.util.regex.Pattern;

/// Formats numbers and errors for the sentences that the dashboard shows.
final class Wording {
  /// What gRPC and Netty put before the system's description of a network error.
  private static final Pattern LIBRARY_PREFIX =
      Pattern.compile(
          "UNAVAILABLE:? io exception: |\\w+\\(\\.\\.\\) failed(?: with error\\(-?\\d+\\))?: ");

  private Wording() {}

  /// The message without the names of system calls and their error numbers.
  static String plain(String message) {
    return LIBRARY_PREFIX.matcher(message).replaceAll("");
  }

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
