package dev.cairn.coprocessor.time;

import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.number.Spaces;
import dev.cairn.coprocessor.type.TypeCode;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;

/// Reads a date and time from text, as leniently as TiDB. Invalid text throws a `SqlException`,
/// which the caller passes to [TimeErrors#report]; text that is only partly read gives a warning.
public final class DateTimeParser {
  private static final int FIELD_COUNT = 6;
  private static final int OFFSET_MINUTES_MAX = 14 * 60;

  private final String text;
  private final DateTimeText parts;
  private final EvalContext context;
  private final long[] fields = new long[FIELD_COUNT];

  private DateTimeParser(String text, EvalContext context) {
    this.text = text;
    this.parts = DateTimeText.split(text);
    this.context = context;
  }

  /// A value of `type`, rounded to `fsp` fractional digits; a DATE keeps the time of day.
  public static DateTime parse(String text, TypeCode type, int fsp, EvalContext context) {
    var time = new DateTimeParser(text, context).read(fsp);
    return DateTimes.validate(time.as(type, fsp), context);
  }

  /// Whether `text` has the form of a date without a time.
  public static boolean looksLikeDate(String text) {
    int count = DateTimeText.fields(text).size();
    int length = Spaces.trim(text).length();
    return count == 3 || (count == 1 && (length == 5 || length == 6 || length == 8));
  }

  /// `time`, which has no fraction, plus the fraction with these digits, rounded to `fsp` digits.
  static DateTime addFraction(DateTime time, String digits, int fsp, ZoneId zone) {
    int micros = Digits.parseFraction(digits, fsp);
    if (micros < 1_000_000) {
      return time.withMicrosecond(micros);
    }
    return DateTime.of(instant(time, zone).plusSeconds(1), zone);
  }

  private DateTime read(int fsp) {
    if (parts.hasExtraText()) {
      warnOfTruncation();
    }
    boolean hasSeconds = parts.fields().size() == 1 ? readCompact() : readSeparated();
    var time = DateTimes.ofFields(fields);
    if (time == null || (!hasSeconds && !parts.offset().isEmpty())) {
      throw TimeErrors.incorrectDateTime(text);
    }
    if (hasSeconds) {
      time = addFraction(time, parts.fraction(), fsp, context.zone());
    }
    return parts.offset().isEmpty() ? time : DateTime.of(instant(time, offset()), context.zone());
  }

  /// Reads the fields of `Y-M-D H:M:S`, and returns whether they include the seconds.
  private boolean readSeparated() {
    var texts = parts.fields();
    if (texts.size() < 3) {
      throw TimeErrors.incorrectDateTime(text);
    }
    if (texts.size() > FIELD_COUNT) {
      warnOfTruncation();
    }
    boolean isZero = parts.fraction().isEmpty();
    for (int i = 0; i < Math.min(texts.size(), FIELD_COUNT); i++) {
      fields[i] = Digits.parse(texts.get(i));
      if (fields[i] < 0) {
        throw TimeErrors.notANumber(text);
      }
      isZero &= fields[i] == 0;
    }
    if (texts.getFirst().length() <= 2 && !isZero) {
      fields[0] = DateTimes.fullYear(fields[0]);
    }
    return texts.size() >= FIELD_COUNT;
  }

  /// Reads a prefix of `[YY]YYMMDDHHMMSS`, and returns whether it includes the seconds.
  private boolean readCompact() {
    var digits = parts.fields().getFirst();
    int length = digits.length();
    if (length < 5 || length == 13 || length > 14) {
      throw TimeErrors.incorrectTime(text);
    }
    int yearDigits = length == 8 || length == 14 ? 4 : 2;
    long year = Digits.parse(digits.substring(0, yearDigits));
    fields[0] = yearDigits == 2 ? DateTimes.fullYear(year) : year;
    boolean isClean = readPairs(digits.substring(yearDigits), 1);
    int count = 1 + Math.ceilDiv(length - yearDigits, 2);
    if (count == 3 || count == 5) {
      // The digits after the point are the next fields.
      readPairs(parts.fraction(), count);
      if (!isClean && parts.fraction().isEmpty()) {
        warnOfTruncation();
      }
    } else if (parts.hasExtraText()) {
      warnOfTruncation();
    } else if (!isClean) {
      boolean endsWithSign = digits.endsWith("+") || digits.endsWith("-");
      throw endsWithSign ? TimeErrors.incorrectDateTime(text) : TimeErrors.expectedInteger();
    }
    return count == FIELD_COUNT;
  }

  /// Reads fields of up to two digits. Returns false if one has no digit.
  private boolean readPairs(String digits, int firstField) {
    for (int i = 0; i < digits.length() && firstField + i / 2 < FIELD_COUNT; i += 2) {
      var pair = digits.substring(i, Math.min(i + 2, digits.length()));
      int end = Digits.end(pair, 0);
      if (end == 0) {
        return false;
      }
      fields[firstField + i / 2] = Digits.parse(pair.substring(0, end));
    }
    return true;
  }

  private ZoneOffset offset() {
    var offset = parts.offset();
    if (offset.equals("Z")) {
      return ZoneOffset.UTC;
    }
    int minute = offset.length() > 3 ? Integer.parseInt(offset.substring(offset.length() - 2)) : 0;
    int minutes = Integer.parseInt(offset.substring(1, 3)) * 60 + minute;
    boolean isWest = offset.startsWith("-");
    if (minute > 59 || minutes > OFFSET_MINUTES_MAX || (isWest && minutes == 0)) {
      throw TimeErrors.incorrectDateTime(text);
    }
    return ZoneOffset.ofTotalSeconds(minutes * (isWest ? -60 : 60));
  }

  private static Instant instant(DateTime time, ZoneId zone) {
    var instant = time.toInstant(zone);
    if (instant == null) {
      throw TimeErrors.noSuchTime(time);
    }
    return instant;
  }

  private void warnOfTruncation() {
    context.warn(TimeErrors.truncated("datetime", text));
  }
}
