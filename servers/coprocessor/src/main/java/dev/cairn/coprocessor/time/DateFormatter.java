package dev.cairn.coprocessor.time;

import java.util.List;

/// Formats a date with the specifiers of MySQL's `DATE_FORMAT`, in English.
public final class DateFormatter {
  /// The most bytes that one byte of a pattern produces.
  public static final int EXPANSION_MAX = 6;

  private static final List<String> MONTHS =
      List.of(
          "January",
          "February",
          "March",
          "April",
          "May",
          "June",
          "July",
          "August",
          "September",
          "October",
          "November",
          "December");
  private static final List<String> WEEKDAYS =
      List.of("Sunday", "Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday");

  private DateFormatter() {}

  /// The name of the month of `time`, which is not zero.
  public static String monthName(DateTime time) {
    if (time.month() > MONTHS.size()) {
      throw TimeErrors.incorrectTime(Integer.toString(time.month()));
    }
    return MONTHS.get(time.month() - 1);
  }

  /// Formats `time`, whose month and day are not zero. An unknown specifier stands for its letter.
  public static String format(DateTime time, String pattern) {
    var text = new StringBuilder();
    boolean isSpecifier = false;
    for (int i = 0; i < pattern.length(); i++) {
      char c = pattern.charAt(i);
      if (isSpecifier) {
        append(text, time, c);
      } else if (c != '%') {
        text.append(c);
      }
      isSpecifier = !isSpecifier && c == '%';
    }
    return text.toString();
  }

  private static void append(StringBuilder text, DateTime time, char specifier) {
    int hour12 = (time.hour() + 11) % 12 + 1;
    switch (specifier) {
      case 'Y' -> Digits.append(text, time.year(), 4);
      case 'y' -> Digits.append(text, time.year() % 100, 2);
      case 'M' -> text.append(monthName(time));
      case 'b' -> text.append(monthName(time), 0, 3);
      case 'm' -> Digits.append(text, time.month(), 2);
      case 'c' -> text.append(time.month());
      case 'D' -> text.append(time.day()).append(ordinalSuffix(time.day()));
      case 'd' -> Digits.append(text, time.day(), 2);
      case 'e' -> text.append(time.day());
      case 'j' -> Digits.append(text, DayNumbers.dayOfYear(time), 3);
      case 'W' -> text.append(WEEKDAYS.get(DayNumbers.weekday(time)));
      case 'a' -> text.append(WEEKDAYS.get(DayNumbers.weekday(time)), 0, 3);
      case 'w' -> text.append(DayNumbers.weekday(time));
      case 'U' -> Digits.append(text, Week.of(time, 0).number(), 2);
      case 'u' -> Digits.append(text, Week.of(time, 1).number(), 2);
      case 'V' -> Digits.append(text, Week.of(time, 2).number(), 2);
      case 'v' -> Digits.append(text, Week.of(time, Week.ISO).number(), 2);
      case 'X' -> Digits.append(text, Integer.toUnsignedLong(Week.of(time, 2).year()), 4);
      case 'x' -> Digits.append(text, Integer.toUnsignedLong(Week.of(time, Week.ISO).year()), 4);
      case 'H' -> Digits.append(text, time.hour(), 2);
      case 'k' -> text.append(time.hour());
      case 'h', 'I' -> Digits.append(text, hour12, 2);
      case 'l' -> text.append(hour12);
      case 'i' -> Digits.append(text, time.minute(), 2);
      case 'S', 's' -> Digits.append(text, time.second(), 2);
      case 'f' -> Digits.append(text, time.microsecond(), 6);
      case 'p' -> text.append(time.hour() < 12 ? "AM" : "PM");
      case 'T' -> Digits.appendClock(text, time.hour(), time.minute(), time.second());
      case 'r' ->
          Digits.appendClock(text, hour12, time.minute(), time.second())
              .append(time.hour() < 12 ? " AM" : " PM");
      default -> text.append(specifier);
    }
  }

  private static String ordinalSuffix(int day) {
    return switch (day / 10 == 1 ? 0 : day % 10) {
      case 1 -> "st";
      case 2 -> "nd";
      case 3 -> "rd";
      default -> "th";
    };
  }
}
