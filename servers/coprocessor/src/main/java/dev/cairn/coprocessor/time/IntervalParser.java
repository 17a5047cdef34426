package dev.cairn.coprocessor.time;

import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.number.Spaces;
import java.util.ArrayList;
import org.jspecify.annotations.Nullable;

/// Reads an [Interval] from the value of its expression.
public final class IntervalParser {
  private static final int FIELD_COUNT = 7;

  private final String text;
  private @Nullable SqlException problem;

  private IntervalParser(String text) {
    this.text = text;
  }

  public static Interval parse(long count, IntervalUnit unit) {
    return unit.isCompound() ? parse(Long.toString(count), unit) : Interval.of(count, unit);
  }

  /// For a compound unit, `text` is any text. For another, it is a number in plain decimal
  /// notation.
  public static Interval parse(String text, IntervalUnit unit) {
    var parser = new IntervalParser(text);
    return unit.isCompound() ? parser.readFields(unit) : parser.readNumber(unit);
  }

  /// The integer at the start of `text`, or `0`. Reports a truncation if there is more.
  public static String integerPrefix(String text, EvalContext context) {
    var trimmed = Spaces.trim(text);
    int start = trimmed.startsWith("-") || trimmed.startsWith("+") ? 1 : 0;
    int end = Digits.end(trimmed, start);
    var prefix = end == start ? "0" : trimmed.substring(0, end);
    if (!prefix.equals(trimmed)) {
      context.onTruncation(TimeErrors.truncated("DECIMAL", trimmed));
    }
    return prefix;
  }

  /// Only seconds have a fraction; for other units it is rounded, and a problem.
  private Interval readNumber(IntervalUnit unit) {
    int point = text.indexOf('.');
    long count = integer(point < 0 ? text : text.substring(0, point));
    long nanos = 0;
    if (point >= 0) {
      int sign = text.startsWith("-") ? -1 : 1;
      var digits = text.substring(point + 1, Math.min(text.length(), point + 1 + DateTime.FSP_MAX));
      int micros = Digits.parseFraction(digits, DateTime.FSP_MAX);
      if (unit == IntervalUnit.SECOND) {
        nanos = sign * TimeValues.MICROSECOND * micros;
      } else {
        count += micros >= 500_000 ? sign : 0;
        problem = problem == null ? TimeErrors.truncated("DECIMAL", text) : problem;
      }
    }
    var whole = Interval.of(count, unit);
    return new Interval(
        whole.years(), whole.months(), whole.days(), whole.nanos() + nanos, problem);
  }

  /// The runs of digits are the unit's last fields, and a leading minus applies to all.
  private Interval readFields(IntervalUnit unit) {
    var runs = new ArrayList<String>();
    int position = 0;
    while (position < text.length()) {
      int end = Digits.end(text, position);
      if (end > position) {
        runs.add(text.substring(position, end));
      }
      if (runs.size() > unit.fieldCount()) {
        return new Interval(0, 0, 0, 0, TimeErrors.incorrectDateTime(text));
      }
      position = end + 1;
    }
    var sign = Spaces.trim(text).startsWith("-") ? "-" : "";
    var fields = new long[FIELD_COUNT];
    for (int i = 0; i < runs.size(); i++) {
      int field = unit.lastField() - runs.size() + 1 + i;
      var digits = runs.get(i);
      int padding = field == FIELD_COUNT - 1 ? Math.max(0, DateTime.FSP_MAX - digits.length()) : 0;
      fields[field] = integer(sign + digits + "0".repeat(padding));
    }
    var clock = Interval.of(fields[3] * 3600 + fields[4] * 60 + fields[5], IntervalUnit.SECOND);
    long nanos = clock.nanos() + fields[6] * TimeValues.MICROSECOND;
    return new Interval(fields[0], fields[1], fields[2] + clock.days(), nanos, problem);
  }

  /// An integer beyond 64 bits is a problem, and counts as the nearest one within. Other text, such
  /// as `+Inf`, is a problem and counts as 0.
  private long integer(String digits) {
    try {
      return Long.parseLong(digits);
    } catch (NumberFormatException _) {
      problem = TimeErrors.incorrectDateTime(text);
      if (Digits.end(digits, 1) < digits.length()) {
        return 0;
      }
      return digits.startsWith("-") ? Long.MIN_VALUE : Long.MAX_VALUE;
    }
  }
}
