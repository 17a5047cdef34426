package dev.cairn.coprocessor.time;

import dev.cairn.coprocessor.context.SqlException;

/// The errors of dates and times.
public final class TimeErrors {
  private TimeErrors() {}

  public static SqlException incorrectDateTime(String value) {
    return new SqlException(1292, "Incorrect datetime value: '" + value + "'");
  }

  public static SqlException incorrectTime(String value) {
    return new SqlException(1292, "Incorrect time value: '" + value + "'");
  }

  /// The calendar, the time zone or the type has no such time.
  public static SqlException noSuchTime(DateTime time) {
    return incorrectTime(
        "{%d %d %d %d %d %d %d}"
            .formatted(
                time.year(),
                time.month(),
                time.day(),
                time.hour(),
                time.minute(),
                time.second(),
                time.microsecond()));
  }
}
