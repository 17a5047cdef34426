package dev.cairn.coprocessor.time;

import dev.cairn.coprocessor.context.RequestException;

/// The unit of an `INTERVAL`. A compound unit, such as `DAY_SECOND`, has a field for each of year,
/// month, day, hour, minute, second and microsecond from its first to its last.
public enum IntervalUnit {
  YEAR(0, 0),
  QUARTER(1, 1),
  MONTH(1, 1),
  WEEK(2, 2),
  DAY(2, 2),
  HOUR(3, 3),
  MINUTE(4, 4),
  SECOND(5, 5),
  MICROSECOND(6, 6),
  YEAR_MONTH(0, 1),
  DAY_HOUR(2, 3),
  DAY_MINUTE(2, 4),
  DAY_SECOND(2, 5),
  DAY_MICROSECOND(2, 6),
  HOUR_MINUTE(3, 4),
  HOUR_SECOND(3, 5),
  HOUR_MICROSECOND(3, 6),
  MINUTE_SECOND(4, 5),
  MINUTE_MICROSECOND(4, 6),
  SECOND_MICROSECOND(5, 6);

  private final int firstField;
  private final int lastField;

  IntervalUnit(int firstField, int lastField) {
    this.firstField = firstField;
    this.lastField = lastField;
  }

  public static IntervalUnit of(String name) {
    for (var unit : values()) {
      if (unit.name().equalsIgnoreCase(name)) {
        return unit;
      }
    }
    throw RequestException.malformed("unknown interval unit '" + name + "'");
  }

  int lastField() {
    return lastField;
  }

  int fieldCount() {
    return lastField - firstField + 1;
  }

  public boolean isCompound() {
    return firstField != lastField;
  }

  /// Whether the unit has a field smaller than a day.
  public boolean hasClock() {
    return lastField > DAY.lastField;
  }

  /// How many whole units, which are not compound, pass between two dates that have a month and a
  /// day. Time zones play no part.
  public long between(DateTime from, DateTime to) {
    long micros =
        (DayNumbers.of(to) - DayNumbers.of(from)) * (TimeValues.DAY / TimeValues.MICROSECOND)
            + to.microsOfDay()
            - from.microsOfDay();
    var step = Interval.of(1, this);
    long months = step.years() * 12 + step.months();
    if (months == 0) {
      return micros / ((step.days() * TimeValues.DAY + step.nanos()) / TimeValues.MICROSECOND);
    }
    return (micros < 0 ? -wholeMonths(to, from) : wholeMonths(from, to)) / months;
  }

  private static long wholeMonths(DateTime from, DateTime to) {
    boolean isPartial =
        to.day() == from.day() ? to.microsOfDay() < from.microsOfDay() : to.day() < from.day();
    return (to.year() - from.year()) * 12L + to.month() - from.month() - (isPartial ? 1 : 0);
  }
}
