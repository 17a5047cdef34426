package dev.cairn.coprocessor.time;

import java.time.LocalDate;

/// MySQL's day numbers. Day 1 is 0000-01-01, and the year 0 is not a leap year.
public final class DayNumbers {
  private static final long EPOCH = 719_528;
  private static final long FIRST_OF_YEAR_1 = 366;
  private static final long END = 3_652_500;

  private DayNumbers() {}

  /// The number of the day of `time`, whose month and day are not zero.
  public static long of(DateTime time) {
    long epochDay = time.date().toLocal().toLocalDate().toEpochDay();
    boolean isBeforeLeapDay = time.year() == 0 && time.month() <= 2;
    return epochDay + EPOCH + (isBeforeLeapDay ? 1 : 0);
  }

  /// The number of January 1.
  public static long firstOf(int year) {
    return year <= 0 ? 1 + year * 365L : LocalDate.of(year, 1, 1).toEpochDay() + EPOCH;
  }

  /// The DATE of a day number; zero before the year 1 and from 10000-03-16.
  public static DateTime toDate(long number) {
    if (number < FIRST_OF_YEAR_1 || number >= END) {
      return DateTime.ZERO.date();
    }
    return DateTime.of(LocalDate.ofEpochDay(number - EPOCH).atStartOfDay()).date();
  }

  /// From 1 to 366.
  public static int dayOfYear(DateTime time) {
    return (int) (of(time) - firstOf(time.year())) + 1;
  }

  /// From 0 for Sunday to 6 for Saturday.
  public static int weekday(DateTime time) {
    return time.date().toLocal().getDayOfWeek().getValue() % 7;
  }
}
