package dev.cairn.net.ready;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;

/// The query parameters of `/ready`:
///
/// ```
/// level=LEVEL         the required readiness level: basic (default), full or advisory
/// verbose             respond with details as JSON; verbose=false turns it off
/// live                startup checks that have passed once can fail again
/// exclude=NAME        ignore this check; may be repeated
/// ```
record ReadyQuery(ReadinessLevel grade, boolean verbose, boolean live, Set<String> excluded) {
  ReadyQuery {
    excluded = Set.copyOf(excluded);
  }

  /// @throws IllegalArgumentException for an invalid query, with a message for the client
  static ReadyQuery parse(String query) {
    var grade = ReadinessLevel.BASIC;
    boolean verbose = false;
    boolean live = false;
    var excluded = new HashSet<String>();
    for (var part : query.split("&", -1)) {
      int equals = part.indexOf('=');
      var key = equals < 0 ? part : part.substring(0, equals);
      var value =
          equals < 0 ? "" : URLDecoder.decode(part.substring(equals + 1), StandardCharsets.UTF_8);
      switch (key) {
        case "" -> {}
        case "level" -> grade = grade(value);
        case "verbose" -> verbose = parseFlag(key, value);
        case "live" -> live = parseFlag(key, value);
        case "exclude" -> excluded.add(value);
        default ->
            throw new IllegalArgumentException(
                "unknown parameter '" + key + "'; expected level, verbose, live or exclude");
      }
    }
    return new ReadyQuery(grade, verbose, live, excluded);
  }

  private static ReadinessLevel grade(String value) {
    return switch (value) {
      case "basic" -> ReadinessLevel.BASIC;
      case "full" -> ReadinessLevel.FULL;
      case "advisory" -> ReadinessLevel.ADVISORY;
      default ->
          throw new IllegalArgumentException(
              "level must be basic, full or advisory, not '" + value + "'");
    };
  }

  private static boolean parseFlag(String key, String value) {
    return switch (value.toLowerCase(Locale.ROOT)) {
      case "", "true", "1" -> true;
      case "false", "0" -> false;
      default ->
          throw new IllegalArgumentException(key + " must be true or false, not '" + value + "'");
    };
  }

  /// Whether a failure of the check is shown as a warning, without affecting the result.
  boolean warnsOf(CheckReport report) {
    return grade == ReadinessLevel.FULL
        && report.check().grade() == ReadinessLevel.ADVISORY
        && !excluded.contains(report.check().name());
  }

  /// Whether the check affects the result of this query.
  boolean counts(CheckReport report) {
    return report.check().grade().compareTo(grade) <= 0
        && !excluded.contains(report.check().name());
  }
}
