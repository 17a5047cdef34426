package dev.cairn.benchmarks.harness;

import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/// Reads the time of a line in a server's log.
public final class LogTime {
  private static final DateTimeFormatter FORMAT =
      DateTimeFormatter.ofPattern("yyyy/MM/dd HH:mm:ss.SSS xxx", Locale.ROOT);

  private LogTime() {}

  public static long epochMillis(String line) {
    return OffsetDateTime.parse(line.substring(1, line.indexOf(']')), FORMAT)
        .toInstant()
        .toEpochMilli();
  }
}
