package dev.cairn.coprocessor.time;

import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.type.TypeCode;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import org.jspecify.annotations.Nullable;

/// Validates, converts and rounds [DateTime] values under a statement's settings. An invalid value
/// throws [SqlException], which the caller passes to [TimeErrors#report].
public final class DateTimes {
  private static final Instant TIMESTAMP_MIN = Instant.ofEpochSecond(1);
  private static final Instant TIMESTAMP_END = Instant.ofEpochSecond(1L << 31);
  private static final DateTime MAX = DateTime.of(9999, 12, 31, 23, 59, 59, 999_999);

  private DateTimes() {}

  /// The value with these fields, from the year to the second, or null if one is too wide to store.
  static @Nullable DateTime ofFields(long[] fields) {
    boolean fits =
        fields[0] < 1 << 14
            && fields[1] < 16
            && fields[2] < 32
            && fields[3] < 32
            && fields[4] < 64
            && fields[5] < 64;
    if (!fits) {
      return null;
    }
    return DateTime.of(
        (int) fields[0],
        (int) fields[1],
        (int) fields[2],
        (int) fields[3],
        (int) fields[4],
        (int) fields[5],
        0);
  }

  /// Years below 100 mean 1970 to 2069.
  public static long fullYear(long year) {
    if (year >= 100) {
      return year;
    }
    return year + (year < 70 ? 2000 : 1900);
  }

  /// Returns `time` if its type and the statement allow it.
  static DateTime validate(DateTime time, EvalContext context) {
    if (time.type() == TypeCode.TIMESTAMP) {
      validateTimestamp(time, context.zone());
    } else {
      validateFields(
          time,
          context.has(EvalContext.Flag.IGNORE_ZERO_IN_DATE),
          SqlMode.ALLOW_INVALID_DATES.isOn(context));
    }
    return time;
  }

  static void validateFields(DateTime time, boolean allowsZeroInDate, boolean allowsAnyDay) {
    if (!time.date().isZero()) {
      if (time.hasZeroMonthOrDay() && !allowsZeroInDate) {
        throw TimeErrors.incorrectDateTime(time.date().toString());
      }
      if (time.compareTo(MAX) > 0) {
        throw TimeErrors.noSuchTime(time);
      }
      boolean hasDay = allowsAnyDay || time.hasZeroMonthOrDay() || time.date().exists();
      if (time.month() > 12 || !hasDay) {
        throw TimeErrors.incorrectDateTime(time.year() + "-" + time.month() + "-" + time.day());
      }
    }
    validateField(time.hour(), 24);
    validateField(time.minute(), 60);
    validateField(time.second(), 60);
  }

  private static void validateField(int value, int limit) {
    if (value >= limit) {
      throw TimeErrors.incorrectTime(Integer.toString(value));
    }
  }

  private static void validateTimestamp(DateTime time, ZoneId zone) {
    if (time.isZero()) {
      return;
    }
    var instant = TimeZones.instantOrTransition(time, zone);
    if (instant == null || instant.isBefore(TIMESTAMP_MIN) || !instant.isBefore(TIMESTAMP_END)) {
      throw TimeErrors.noSuchTime(time);
    }
    if (time.toInstant(zone) == null) {
      throw TimeErrors.skippedTimestamp(time.toString(), zone);
    }
  }

  /// `time` as another type; a DATE keeps the time of day. A TIMESTAMP that daylight saving time
  /// skips becomes the end of the gap, with a warning.
  public static DateTime convert(DateTime time, TypeCode type, EvalContext context) {
    var converted = time.withType(type);
    if (time.type() == type || time.isZero()) {
      return converted;
    }
    try {
      return validate(converted, context);
    } catch (SqlException e) {
      var transition = TimeZones.instantOrTransition(time, context.zone());
      if (e.code() != TimeErrors.SKIPPED_TIMESTAMP || transition == null) {
        throw e;
      }
      context.warn(e);
      return DateTime.of(transition, context.zone());
    }
  }

  /// Rounds half up to `fsp` fractional digits. A DATE and zero stay as they are.
  public static DateTime round(DateTime time, int fsp, ZoneId zone) {
    if (time.isDate() || time.isZero() || time.fsp() == Math.max(fsp, 0)) {
      return time;
    }
    int unit = Digits.unit(fsp);
    int micros = (time.microsecond() + unit / 2) / unit * unit;
    var rounded = micros < 1_000_000 ? time.withMicrosecond(micros) : nextSecond(time, zone);
    return rounded.as(time.type(), fsp);
  }

  private static DateTime nextSecond(DateTime time, ZoneId zone) {
    var instant = time.withMicrosecond(0).toInstant(zone);
    if (instant != null) {
      return DateTime.of(instant.plusSeconds(1), zone);
    }
    int second = (int) (time.microsOfDay() / 1_000_000) + 1;
    if (second >= 86_400) {
      // A day that does not exist has no next day.
      throw TimeErrors.incorrectTime(time.toString());
    }
    return DateTime.of(
        time.year(), time.month(), time.day(), second / 3600, second / 60 % 60, second % 60, 0);
  }

  /// The DATETIME that is a TIME value after the start of the day of `now`.
  public static DateTime onDayOf(Instant now, ZoneId zone, long nanos, int fsp) {
    return DateTime.of(LocalDate.ofInstant(now, zone).atStartOfDay().plusNanos(nanos)).withFsp(fsp);
  }

  /// The time of day as a TIME value with `fsp` fractional digits.
  public static long toDuration(DateTime time, int fsp) {
    long nanos = time.microsOfDay() * TimeValues.MICROSECOND;
    return time.fsp() == Math.max(fsp, 0) ? nanos : TimeValues.round(nanos, fsp);
  }
}
