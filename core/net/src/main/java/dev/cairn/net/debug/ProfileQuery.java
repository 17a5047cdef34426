package dev.cairn.net.debug;

import java.time.Duration;
import java.util.Set;

/// The query parameters of a profile request:
///
/// ```
/// seconds=10          the duration, 1 to 600
/// event=cpu           or wall (includes waiting), alloc (allocations), lock
/// format=flamegraph   or collapsed, for other tools
/// ```
record ProfileQuery(Duration duration, String event, String format) {
  private static final Set<String> EVENTS = Set.of("cpu", "wall", "alloc", "lock");
  private static final Set<String> FORMATS = Set.of("flamegraph", "collapsed");
  private static final int SECONDS_MAX = 600;

  /// @throws IllegalArgumentException for an invalid query, with a message for the client
  static ProfileQuery parse(String query) {
    var duration = Duration.ofSeconds(10);
    var event = "cpu";
    var format = "flamegraph";
    for (var part : query.split("&", -1)) {
      int equals = part.indexOf('=');
      var key = equals < 0 ? part : part.substring(0, equals);
      var value = equals < 0 ? "" : part.substring(equals + 1);
      switch (key) {
        case "" -> {}
        case "seconds" -> duration = seconds(value);
        case "event" -> event = oneOf(key, EVENTS, value);
        case "format" -> format = oneOf(key, FORMATS, value);
        default ->
            throw new IllegalArgumentException(
                "unknown parameter '" + key + "'; expected seconds, event or format");
      }
    }
    return new ProfileQuery(duration, event, format);
  }

  private static Duration seconds(String value) {
    if (value.matches("[0-9]{1,3}")) {
      int seconds = Integer.parseInt(value);
      if (seconds >= 1 && seconds <= SECONDS_MAX) {
        return Duration.ofSeconds(seconds);
      }
    }
    throw new IllegalArgumentException(
        "seconds must be a number from 1 to " + SECONDS_MAX + ", not '" + value + "'");
  }

  private static String oneOf(String key, Set<String> allowed, String value) {
    if (!allowed.contains(value)) {
      throw new IllegalArgumentException(
          key + " must be one of " + String.join(", ", allowed) + ", not '" + value + "'");
    }
    return value;
  }
}
