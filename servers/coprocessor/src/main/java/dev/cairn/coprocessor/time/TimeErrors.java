package dev.cairn.coprocessor.time;

import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.SqlException;
import java.time.ZoneId;

/// The errors of dates and times.
public final class TimeErrors {
  public static final int WRONG_VALUE = 1292;
  static final int OVERFLOW = 1441;
  public static final int NOT_A_NUMBER = 8034;
  static final int SKIPPED_TIMESTAMP = 8179;

  private static final int QUOTED_CHARS_MAX = 128;

  private TimeErrors() {}

  /// Ignores an invalid value, records it as a warning or throws it, as the statement asks. Throws
  /// any other error.
  public static void report(SqlException error, EvalContext context) {
    switch (error.code()) {
      case WRONG_VALUE, OVERFLOW, NOT_A_NUMBER -> context.onTruncation(error);
      default -> throw error;
    }
  }

  public static SqlException incorrectDateTime(String value) {
    return new SqlException(WRONG_VALUE, "Incorrect datetime value: '" + shorten(value) + "'");
  }

  public static SqlException incorrectTime(String value) {
    return new SqlException(WRONG_VALUE, "Incorrect time value: '" + shorten(value) + "'");
  }

  public static SqlException truncated(String type, String value) {
    return SqlException.truncated(type, shorten(value));
  }

  /// The calendar, the time zone or the type has no such time.
  public static SqlException noSuchTime(DateTime time) {
    return incorrectTime(fields(time));
  }

  /// @param type `datetime` or `time`
  static SqlException overflow(String type) {
    return new SqlException(OVERFLOW, "Datetime function: " + type + " field overflow");
  }

  /// A field of `text` is not a number.
  static SqlException notANumber(String text) {
    return new SqlException(NOT_A_NUMBER, "Incorrect datetime value: '" + text + "'");
  }

  /// The same where TiDB fails the statement in every SQL mode, with the message of Go's library.
  public static SqlException unreadableField(String text) {
    var field =
        DateTimeText.split(text).fields().stream()
            .filter(f -> Digits.parse(f) < 0)
            .findFirst()
            .orElse(text);
    boolean isNumber = !field.isEmpty() && Digits.end(field, 0) == field.length();
    var cause = isNumber ? "value out of range" : "invalid syntax";
    return new SqlException(1105, "strconv.Atoi: parsing " + quote(shorten(field)) + ": " + cause);
  }

  /// A field of a date without separators is not a number. TiDB fails in every SQL mode.
  static SqlException expectedInteger() {
    return new SqlException(1105, "expected integer");
  }

  static SqlException skippedTimestamp(String value, ZoneId zone) {
    return new SqlException(
        SKIPPED_TIMESTAMP,
        "Timestamp is not valid, since it is in Daylight Saving Time transition '%s' for time zone '%s'"
            .formatted(value, zone));
  }

  static String fields(DateTime time) {
    return "{%s %s %s %s %s %s %s}"
        .formatted(
            time.year(),
            time.month(),
            time.day(),
            time.hour(),
            time.minute(),
            time.second(),
            time.microsecond());
  }

  /// `value` as a Go string literal.
  private static String quote(String value) {
    var quoted = new StringBuilder("\"");
    for (int i = 0; i < value.length(); i++) {
      char c = value.charAt(i);
      int escape = "\007\b\f\n\r\t\013\"\\".indexOf(c);
      if (escape >= 0) {
        quoted.append('\\').append("abfnrtv\"\\".charAt(escape));
      } else if (c < ' ' || c == 0x7f) {
        quoted.append("\\x%02x".formatted((int) c));
      } else {
        quoted.append(c);
      }
    }
    return quoted.append('"').toString();
  }

  private static String shorten(String value) {
    return value.codePointCount(0, value.length()) <= QUOTED_CHARS_MAX
        ? value
        : value.substring(0, value.offsetByCodePoints(0, QUOTED_CHARS_MAX));
  }
}
