package dev.cairn.base.config;

import java.util.Locale;

/// The values of `log.level`.
public final class LogLevels {
  private LogLevels() {}

  /// Maps a level of TiKV or PD, in any case, to `debug`, `info`, `warn` or `error`. Throws
  /// [IllegalArgumentException] for any other name.
  public static String normalize(String level) {
    return switch (level.toLowerCase(Locale.ROOT)) {
      case "trace", "debug" -> "debug";
      case "info" -> "info";
      case "warn", "warning" -> "warn";
      case "error", "critical", "fatal" -> "error";
      default ->
          throw new IllegalArgumentException(
              "log.level must be debug, info, warn or error, not \"" + level + '"');
    };
  }
}
