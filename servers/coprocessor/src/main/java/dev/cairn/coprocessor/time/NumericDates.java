package dev.cairn.coprocessor.time;

import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.type.TypeCode;
import java.math.BigDecimal;

/// Dates as numbers of the forms `[YY]YYMMDD` and `[YY]YYMMDDHHMMSS.ffffff`. An invalid number
/// throws [SqlException], which the caller passes to [TimeErrors#report].
public final class NumericDates {
  private static final long CLOCK = 1_000_000;
  private static final long DATE_MAX = 9999_12_31;

  private NumericDates() {}

  /// A DATE if the number has at most eight digits, and a DATETIME otherwise.
  public static DateTime parse(long number, EvalContext context) {
    return DateTimes.validate(split(number), context);
  }

  /// A value of `type`; a DATE keeps the time of day.
  public static DateTime parse(long number, TypeCode type, int fsp, EvalContext context) {
    if (number == 0) {
      return DateTime.ZERO.withType(type);
    }
    return DateTimes.validate(parse(number, context).as(type, fsp), context);
  }

  /// The same for a number in plain decimal notation, whose fraction is rounded to `fsp` digits.
  public static DateTime parse(String number, TypeCode type, int fsp, EvalContext context) {
    if (number.startsWith("0.0")) {
      return DateTime.ZERO.withType(type);
    }
    int point = number.indexOf('.');
    var whole = point < 0 ? number : number.substring(0, point);
    long value = Digits.parse(whole);
    DateTime time;
    try {
      time = parse(value, context);
    } catch (SqlException _) {
      throw TimeErrors.incorrectDateTime(number);
    }
    if (point >= 0 && (value == 0 || !time.isDate())) {
      time = DateTimeParser.addFraction(time, number.substring(point + 1), fsp, context.zone());
    }
    return DateTimes.validate(time.as(type, fsp), context);
  }

  /// The fields of a number, which are not validated.
  static DateTime split(long number) {
    if (number == 0) {
      return DateTime.ZERO.date();
    }
    boolean isDate = number <= DATE_MAX;
    long date = isDate ? number : number / CLOCK;
    long clock = isDate ? 0 : number % CLOCK;
    long year = date / 10_000;
    long[] fields = {
      DateTimes.fullYear(year),
      date / 100 % 100,
      date % 100,
      clock / 10_000,
      clock / 100 % 100,
      clock % 100
    };
    // Between the last second of 2069 and 1970, a number has no two-digit year.
    long scaled = date * CLOCK + clock;
    boolean isInGap = scaled > 69_12_31_23_59_59L && scaled < 70_01_01_00_00_00L;
    if (year == 99 && scaled > 99_12_31_23_59_59L) {
      fields[0] = year;
    }
    var time = date < 101 || isInGap ? null : DateTimes.ofFields(fields);
    if (time == null) {
      throw TimeErrors.incorrectTime(Long.toString(number));
    }
    return isDate ? time.date() : time;
  }

  /// The number without the fraction.
  public static long toLong(DateTime time) {
    long date = time.year() * 10_000L + time.month() * 100L + time.day();
    if (time.isDate()) {
      return date;
    }
    return date * CLOCK + time.hour() * 10_000L + time.minute() * 100L + time.second();
  }

  /// The number with the value's fractional digits; zero has none.
  public static BigDecimal toNumber(DateTime time) {
    var whole = BigDecimal.valueOf(toLong(time));
    if (time.isZero() || time.fsp() == 0) {
      return whole;
    }
    return whole.add(BigDecimal.valueOf(time.microsecond() / Digits.unit(time.fsp()), time.fsp()));
  }
}
