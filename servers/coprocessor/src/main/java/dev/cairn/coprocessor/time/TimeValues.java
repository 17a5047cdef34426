package dev.cairn.coprocessor.time;

import java.math.BigDecimal;

/// TIME values, which are signed numbers of nanoseconds. The fields are those of the magnitude.
public final class TimeValues {
  public static final long MICROSECOND = 1000;
  public static final long SECOND = 1_000_000_000;
  public static final long MINUTE = 60 * SECOND;
  public static final long HOUR = 60 * MINUTE;
  public static final long DAY = 24 * HOUR;
  public static final int HOURS_MAX = 838;

  /// `838:59:59`.
  public static final long MAX = (HOURS_MAX + 1) * HOUR - SECOND;

  private TimeValues() {}

  public static int hour(long nanos) {
    return (int) Math.abs(nanos / HOUR);
  }

  public static int minute(long nanos) {
    return (int) Math.abs(nanos / MINUTE % 60);
  }

  public static int second(long nanos) {
    return (int) Math.abs(nanos / SECOND % 60);
  }

  public static int microsecond(long nanos) {
    return (int) Math.abs(nanos % SECOND / MICROSECOND);
  }

  /// Rounds to `fsp` fractional digits. As in TiDB, a half rounds up, also for a negative value.
  public static long round(long nanos, int fsp) {
    long unit = Digits.unit(fsp) * MICROSECOND;
    return Math.floorDiv(nanos + unit / 2, unit) * unit;
  }

  /// The SQL form, such as `-01:30:00.5`, cut to `fsp` fractional digits.
  public static String format(long nanos, int fsp) {
    var text = new StringBuilder(nanos < 0 ? "-" : "");
    Digits.appendClock(text, hour(nanos), minute(nanos), second(nanos));
    Digits.appendFraction(text, microsecond(nanos), fsp);
    return text.toString();
  }

  /// The number `HHMMSS`, without the fraction.
  public static long toLong(long nanos) {
    return Long.signum(nanos) * (hour(nanos) * 10_000L + minute(nanos) * 100L + second(nanos));
  }

  /// The number `HHMMSS.ffffff`, cut to `fsp` fractional digits.
  public static BigDecimal toNumber(long nanos, int fsp) {
    long micros = toLong(nanos) * 1_000_000 + nanos % SECOND / MICROSECOND;
    return BigDecimal.valueOf(micros / Digits.unit(fsp), Math.clamp(fsp, 0, DateTime.FSP_MAX));
  }
}
