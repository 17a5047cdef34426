package dev.cairn.coprocessor.time;

import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.number.Spaces;
import dev.cairn.coprocessor.type.TypeCode;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads a TIME value from a number or from text: `D H[:M[:S]]`, `H:M[:S]` or `HHMMSS`, with an
/// optional sign and fraction, or else the time of day of a date.
public final class DurationParser {
  private static final String MARK = "[\\p{Punct}&&[^$+<=>^`|~]]";
  private static final Pattern DATE_AND_TIME =
      Pattern.compile("(?:\\d{12}|\\d{14})(?!\\d)|\\d++" + MARK + "\\d++" + MARK + "\\d++[ T]");
  private static final long NUMBER_MAX = 838_59_59;
  private static final long DATETIME_NUMBER_MIN = 10_000_000_000L;

  /// Text of this many bytes must be read to its end.
  private static final int STRICT_LENGTH = 12;

  private final String text;
  private int position;
  private long hours;
  private long minutes;
  private long seconds;

  /// @param nanos what could be read, limited to the range of TIME
  /// @param isNull whether nothing could be read
  /// @param problem a truncation, which the caller reports; null if the input is valid
  public record Result(long nanos, boolean isNull, @Nullable SqlException problem) {
    private static Result valid(long nanos) {
      return new Result(nanos, false, null);
    }

    private static Result invalid(SqlException problem) {
      return new Result(0, true, problem);
    }
  }

  private DurationParser(String text) {
    this.text = text;
  }

  /// Rounds to `fsp` fractional digits.
  public static Result parse(String text, int fsp, EvalContext context) {
    var trimmed = Spaces.trim(text);
    var result = new DurationParser(trimmed).read(fsp, text);
    if (result.problem == null || !DATE_AND_TIME.matcher(trimmed).lookingAt()) {
      return result;
    }
    int point = DateTimeText.fractionPoint(trimmed);
    int digits = point < 0 ? 0 : trimmed.length() - point - 1;
    try {
      var time = DateTimeParser.parse(trimmed, TypeCode.DATETIME, digits, context);
      return Result.valid(DateTimes.toDuration(time, fsp));
    } catch (SqlException _) {
      return Result.invalid(result.problem);
    }
  }

  /// Reads `HHMMSS` or the time of day of `[YY]YYMMDDHHMMSS`.
  public static Result parse(long number) {
    if (number > NUMBER_MAX || number < -NUMBER_MAX) {
      var overflow = SqlException.outOfRange("Duration", Long.toString(number));
      if (number < DATETIME_NUMBER_MIN) {
        return Result.invalid(overflow);
      }
      try {
        var time = NumericDates.split(number);
        DateTimes.validateFields(time, false, false);
        return Result.valid(DateTimes.toDuration(time, 0));
      } catch (SqlException _) {
        return Result.invalid(overflow);
      }
    }
    long minutes = number / 100 % 100;
    long seconds = number % 100;
    if (Math.abs(minutes) >= 60 || Math.abs(seconds) >= 60) {
      return Result.invalid(TimeErrors.truncated("time", Long.toString(Math.abs(number))));
    }
    return Result.valid((number / 10_000 * 3600 + minutes * 60 + seconds) * TimeValues.SECOND);
  }

  private Result read(int fsp, String original) {
    int sign = accept('-') ? -1 : 1;
    skipSpaces();
    int start = position;
    boolean isValid = readFields();
    skipSpaces();
    int micros = accept('.') ? Digits.parseFraction(digits(), fsp) : 0;
    boolean hasExtraText = position < text.length();
    if (hasExtraText) {
      isValid &= text.substring(start).getBytes(StandardCharsets.UTF_8).length < STRICT_LENGTH;
    }
    if (!isValid || minutes >= 60 || seconds >= 60) {
      return Result.invalid(TimeErrors.truncated("time", original));
    }
    long nanos =
        (Math.min(hours, TimeValues.HOURS_MAX + 1) * 3600 + minutes * 60 + seconds)
                * TimeValues.SECOND
            + micros * TimeValues.MICROSECOND;
    if (hasExtraText || nanos > TimeValues.MAX) {
      return new Result(
          sign * Math.min(nanos, TimeValues.MAX), false, TimeErrors.truncated("time", original));
    }
    return Result.valid(sign * nanos);
  }

  private boolean readFields() {
    long first = Digits.parse(digits());
    if (first < 0) {
      return false;
    }
    int afterFirst = position;
    skipSpaces();
    long hourOfDay = Digits.parse(digits());
    if (hourOfDay >= 0 && readMinutesAndSeconds() >= 0) {
      hours = Math.min(first, Integer.MAX_VALUE) * 24 + Math.min(hourOfDay, Integer.MAX_VALUE);
      return true;
    }
    position = afterFirst;
    if (readMinutesAndSeconds() > 0) {
      hours = first;
      return true;
    }
    position = afterFirst;
    hours = first / 10_000;
    minutes = first / 100 % 100;
    seconds = first % 100;
    return true;
  }

  /// Returns how many fields follow after colons, or -1 if a colon has no number after it.
  private int readMinutesAndSeconds() {
    boolean hasMinutes = acceptColon();
    minutes = hasMinutes ? Digits.parse(digits()) : 0;
    boolean hasSeconds = hasMinutes && acceptColon();
    seconds = hasSeconds ? Digits.parse(digits()) : 0;
    if (minutes < 0 || seconds < 0) {
      return -1;
    }
    return (hasMinutes ? 1 : 0) + (hasSeconds ? 1 : 0);
  }

  private boolean acceptColon() {
    skipSpaces();
    boolean isColon = accept(':');
    skipSpaces();
    return isColon;
  }

  private String digits() {
    int start = position;
    position = Digits.end(text, start);
    return text.substring(start, position);
  }

  private boolean accept(char expected) {
    boolean isNext = position < text.length() && text.charAt(position) == expected;
    position += isNext ? 1 : 0;
    return isNext;
  }

  private void skipSpaces() {
    while (position < text.length() && Spaces.isAscii(text.charAt(position))) {
      position++;
    }
  }
}
