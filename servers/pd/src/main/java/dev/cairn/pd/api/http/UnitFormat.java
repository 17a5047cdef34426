package dev.cairn.pd.api.http;

import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Duration;
import java.util.List;

/// Formats sizes and durations as upstream PD does.
final class UnitFormat {
  private static final List<String> UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB");

  private static final long NANOS_PER_SECOND = 1_000_000_000;

  private UnitFormat() {}

  /// Four significant digits in the largest unit that fits: `1.5GiB`.
  static String bytes(long bytes) {
    double size = bytes;
    int unit = 0;
    while (size >= 1024 && unit < UNITS.size() - 1) {
      size /= 1024;
      unit++;
    }
    var rounded = new BigDecimal(size, new MathContext(4)).stripTrailingZeros();
    return rounded.toPlainString() + UNITS.get(unit);
  }

  /// Whole MiB, but at least 1 for a non-zero size.
  static long mebibytes(long bytes) {
    return bytes == 0 ? 0 : Math.max(1, bytes >> 20);
  }

  /// `1h2m3s`, `1.5s`, `10ms`.
  static String duration(Duration duration) {
    long nanos = duration.toNanos();
    if (nanos % NANOS_PER_SECOND == 0) {
      return duration(nanos / NANOS_PER_SECOND);
    }
    var remainder = new BigDecimal(nanos % (60 * NANOS_PER_SECOND));
    if (nanos < NANOS_PER_SECOND) {
      return remainder.movePointLeft(6).stripTrailingZeros().toPlainString() + "ms";
    }
    var seconds = remainder.movePointLeft(9).stripTrailingZeros().toPlainString() + "s";
    var whole = duration(nanos / (60 * NANOS_PER_SECOND) * 60);
    return whole.equals("0s") ? seconds : whole.substring(0, whole.length() - 2) + seconds;
  }

  /// `1h2m3s`.
  static String duration(long seconds) {
    long hours = seconds / 3600;
    long minutes = seconds / 60 % 60;
    var out = new StringBuilder();
    if (hours > 0) {
      out.append(hours).append('h');
    }
    if (hours > 0 || minutes > 0) {
      out.append(minutes).append('m');
    }
    return out.append(seconds % 60).append('s').toString();
  }
}
