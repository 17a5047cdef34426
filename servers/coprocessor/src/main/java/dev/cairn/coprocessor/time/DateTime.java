package dev.cairn.coprocessor.time;

import dev.cairn.coprocessor.type.TypeCode;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.Month;
import java.time.Year;
import java.time.ZoneId;
import org.jspecify.annotations.Nullable;

/// A DATE, DATETIME or TIMESTAMP value, whose month and day may be zero. Use [#compareTo] for SQL
/// equality: `equals` also compares the type and the number of fractional digits (`fsp`).
///
/// @param bits laid out as in a chunk, from the high end: year (14 bits), month (4), day (5), hour
///   (5), minute (6), second (6), microsecond (20), fsp (3; 7 for a DATE), is a TIMESTAMP (1)
public record DateTime(long bits) implements Comparable<DateTime> {
  public static final int FSP_MAX = 6;

  /// `0000-00-00 00:00:00`.
  public static final DateTime ZERO = new DateTime(0);

  private static final long TAG_MASK = 0xf;
  private static final long DATE_TAG = 0xe;
  private static final long MICROS_MASK = 0xfffffL << 4;
  private static final long CLOCK_MASK = (1L << 41) - 1 - TAG_MASK;

  /// A DATETIME without fractional digits. Each field is cut to its width, and not validated.
  public static DateTime of(
      int year, int month, int day, int hour, int minute, int second, int microsecond) {
    return new DateTime(
        (long) year << 50
            | (month & 0xfL) << 46
            | (day & 0x1fL) << 41
            | (hour & 0x1fL) << 36
            | (minute & 0x3fL) << 30
            | (second & 0x3fL) << 24
            | (microsecond & 0xfffffL) << 4);
  }

  public static DateTime of(LocalDateTime time) {
    return of(
        time.getYear(),
        time.getMonthValue(),
        time.getDayOfMonth(),
        time.getHour(),
        time.getMinute(),
        time.getSecond(),
        time.getNano() / 1000);
  }

  /// What a clock in `zone` shows at `instant`, to the nearest microsecond.
  public static DateTime of(Instant instant, ZoneId zone) {
    return of(LocalDateTime.ofInstant(instant.plusNanos(500), zone));
  }

  /// Decodes the form that rows and keys store.
  public static DateTime fromPacked(long packed, TypeCode type, int fsp) {
    int yearAndMonth = (int) (packed >>> 46);
    return of(
            yearAndMonth / 13,
            yearAndMonth % 13,
            (int) (packed >>> 41),
            (int) (packed >>> 36),
            (int) (packed >>> 30),
            (int) (packed >>> 24),
            (int) packed)
        .as(type, fsp);
  }

  public long toPacked() {
    long dayAndClock = bits & ((1L << 46) - (1L << 24));
    return (year() * 13L + month()) << 46 | dayAndClock | microsecond();
  }

  public int year() {
    return (int) (bits >>> 50);
  }

  public int month() {
    return (int) (bits >>> 46) & 0xf;
  }

  public int day() {
    return (int) (bits >>> 41) & 0x1f;
  }

  public int hour() {
    return (int) (bits >>> 36) & 0x1f;
  }

  public int minute() {
    return (int) (bits >>> 30) & 0x3f;
  }

  public int second() {
    return (int) (bits >>> 24) & 0x3f;
  }

  public int microsecond() {
    return (int) (bits >>> 4) & 0xfffff;
  }

  /// The time since midnight.
  public long microsOfDay() {
    return (hour() * 3600L + minute() * 60L + second()) * 1_000_000 + microsecond();
  }

  public boolean isDate() {
    return (bits & TAG_MASK) == DATE_TAG;
  }

  public TypeCode type() {
    if (isDate()) {
      return TypeCode.DATE;
    }
    return (bits & 1) == 0 ? TypeCode.DATETIME : TypeCode.TIMESTAMP;
  }

  public int fsp() {
    return isDate() ? 0 : Math.min(FSP_MAX, (int) (bits & TAG_MASK) >> 1);
  }

  /// The same fields, without rounding, as another type. An unspecified `fsp` means 0.
  public DateTime as(TypeCode type, int fsp) {
    long tag =
        type == TypeCode.DATE
            ? DATE_TAG
            : Math.clamp(fsp, 0, FSP_MAX) * 2L + (type == TypeCode.TIMESTAMP ? 1 : 0);
    return new DateTime((bits & ~TAG_MASK) | tag);
  }

  public DateTime withType(TypeCode type) {
    return as(type, fsp());
  }

  public DateTime withFsp(int fsp) {
    return as(type(), fsp);
  }

  public DateTime withMicrosecond(int microsecond) {
    return new DateTime((bits & ~MICROS_MASK) | ((long) microsecond << 4 & MICROS_MASK));
  }

  /// The DATE of this value.
  public DateTime date() {
    return new DateTime(bits & ~CLOCK_MASK).as(TypeCode.DATE, 0);
  }

  public boolean isZero() {
    return (bits & ~TAG_MASK) == 0;
  }

  public boolean hasZeroMonthOrDay() {
    return month() == 0 || day() == 0;
  }

  /// Whether the calendar has this day and time.
  public boolean exists() {
    return !hasZeroMonthOrDay()
        && month() <= 12
        && day() <= Month.of(month()).length(Year.isLeap(year()))
        && hour() < 24
        && minute() < 60
        && second() < 60
        && microsecond() < 1_000_000;
  }

  /// The fields as a calendar time. A field out of its range carries: day 0 is the last day of the
  /// month before.
  public LocalDateTime toLocal() {
    if (exists()) {
      return LocalDateTime.of(
          year(), month(), day(), hour(), minute(), second(), microsecond() * 1000);
    }
    return LocalDate.of(year(), 1, 1)
        .plusMonths(month() - 1L)
        .plusDays(day() - 1L)
        .atStartOfDay()
        .plusNanos(microsOfDay() * 1000);
  }

  /// When a clock in `zone` shows this value, or null if it never does.
  public @Nullable Instant toInstant(ZoneId zone) {
    return exists() ? TimeZones.exactInstant(toLocal(), zone) : null;
  }

  /// What a clock in `to` shows when one in `from` shows this value. Zero stays zero. Throws
  /// [dev.cairn.coprocessor.context.SqlException] if `from` has no such time.
  public DateTime convertZone(ZoneId from, ZoneId to) {
    if (isZero() || from.equals(to)) {
      return this;
    }
    var instant = toInstant(from);
    if (instant == null) {
      throw TimeErrors.noSuchTime(this);
    }
    return of(instant, to).as(type(), fsp());
  }

  /// Compares the fields only.
  @Override
  public int compareTo(DateTime other) {
    return Long.compare(bits >>> 4, other.bits >>> 4);
  }

  /// The SQL form, such as `2024-02-29` or `2024-02-29 13:05:00.25`.
  @Override
  public String toString() {
    var text = new StringBuilder(26);
    Digits.append(text, year(), 4).append('-');
    Digits.append(text, month(), 2).append('-');
    Digits.append(text, day(), 2);
    if (!isDate()) {
      Digits.appendClock(text.append(' '), hour(), minute(), second());
      Digits.appendFraction(text, microsecond(), fsp());
    }
    return text.toString();
  }
}
