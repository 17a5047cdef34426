package dev.cairn.coprocessor.function.time;

import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.decimal.Decimal;
import dev.cairn.coprocessor.decimal.DecimalParser;
import dev.cairn.coprocessor.decimal.Inexact;
import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.expression.FunctionTable;
import dev.cairn.coprocessor.expression.Row;
import dev.cairn.coprocessor.number.Reals;
import dev.cairn.coprocessor.time.DateTime;
import dev.cairn.coprocessor.time.DateTimeParser;
import dev.cairn.coprocessor.time.DateTimes;
import dev.cairn.coprocessor.time.Interval;
import dev.cairn.coprocessor.time.IntervalParser;
import dev.cairn.coprocessor.time.IntervalUnit;
import dev.cairn.coprocessor.time.NumericDates;
import dev.cairn.coprocessor.time.SqlMode;
import dev.cairn.coprocessor.time.TimeErrors;
import dev.cairn.coprocessor.type.EvalType;
import dev.cairn.coprocessor.type.SqlType;
import dev.cairn.coprocessor.type.TypeCode;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import kvproto.tipb.ScalarFuncSig;

/// `DATE_ADD`, `DATE_SUB` and their synonyms. Each combination of argument types has a signature,
/// such as `SubDateStringInt`. The arguments are the date, the interval and its unit.
final class DateArithmetic {
  private static final List<Operand> INTERVALS =
      List.of(
          new Operand("String", EvalType.STRING),
          new Operand("Int", EvalType.INT),
          new Operand("Real", EvalType.REAL),
          new Operand("Decimal", EvalType.DECIMAL));

  private final Call call;
  private final EvalContext context;
  private final IntervalUnit unit;
  private final boolean subtracts;
  private final Instant now;

  /// A type and its name in a signature.
  private record Operand(String name, EvalType type) {}

  private DateArithmetic(Call call, boolean subtracts) {
    this.call = call;
    this.context = call.context();
    this.unit = TimeArguments.unit(call, 2);
    this.subtracts = subtracts;
    this.now = context.now();
  }

  static void register(FunctionTable table) {
    for (var interval : INTERVALS) {
      var name = interval.name();
      var type = interval.type();
      for (var date : INTERVALS) {
        add(table, date.name() + name, EvalType.STRING, date.type(), type);
      }
      add(table, "Datetime" + name, EvalType.DATETIME, EvalType.DATETIME, type);
      add(table, "Duration" + name, EvalType.DURATION, EvalType.DURATION, type);
      add(table, "Duration" + name + "Datetime", EvalType.DATETIME, EvalType.DURATION, type);
    }
  }

  private static void add(
      FunctionTable table, String suffix, EvalType result, EvalType date, EvalType interval) {
    for (boolean subtracts : List.of(false, true)) {
      table.add(
          ScalarFuncSig.valueOf((subtracts ? "SubDate" : "AddDate") + suffix),
          call ->
              new DateArithmetic(call.expect(result, date, interval, EvalType.STRING), subtracts)
                  .compile());
    }
  }

  /// The order decides which error is raised. TiDB's vectorized code reads the interval and then
  /// the date, even if one is NULL. Its row code reads the date, and the interval only if needed.
  private Expression compile() {
    var date = dateArgument();
    var interval = intervalArgument();
    int dateIndex = call.rowByRow() ? 0 : 1;
    return call.withArguments(call.rowByRow() ? List.of(date, interval) : List.of(interval, date))
        .eager(
            TimeArguments.reporting(
                call, row -> apply(row, dateIndex, interval(row, 1 - dateIndex))));
  }

  /// The first argument, with a string or a number read as a date.
  private Expression dateArgument() {
    var type = call.argumentType(0).evalType();
    if (type == EvalType.DATETIME || type == EvalType.DURATION) {
      return call.argument(0);
    }
    return call.step(0, SqlType.of(TypeCode.DATETIME))
        .strict(TimeArguments.reporting(call, row -> row.setDateTime(checked(parseDate(row)))));
  }

  /// TiDB's row code refuses a zero month or day before it reads the interval.
  private DateTime checked(DateTime date) {
    if (call.rowByRow() && date.hasZeroMonthOrDay()) {
      throw TimeErrors.incorrectDateTime(date.toString());
    }
    return date;
  }

  /// The second argument, with a string or a decimal reduced to the text that the unit takes.
  private Expression intervalArgument() {
    var step = call.step(1, SqlType.of(TypeCode.VAR_STRING));
    return switch (call.argumentType(1).evalType()) {
      case STRING -> step.strict(row -> setText(row, intervalText(row)));
      case DECIMAL -> step.strict(row -> setText(row, intervalText(row.decimal(0))));
      default -> call.argument(1);
    };
  }

  private void apply(Row row, int dateIndex, Interval interval) {
    if (call.type().evalType() == EvalType.DURATION) {
      row.setInteger(row.integer(dateIndex) + interval.toDuration(unit) * (subtracts ? -1 : 1));
      return;
    }
    var moved = (subtracts ? interval.negate() : interval).addTo(date(row, dateIndex), context);
    if (call.type().evalType() == EvalType.STRING) {
      setText(row, moved.withFsp(moved.microsecond() == 0 ? 0 : DateTime.FSP_MAX).toString());
    } else {
      row.setDateTime(moved.withFsp(call.type().decimals()));
    }
  }

  private static void setText(Row row, String text) {
    row.setBytes(text.getBytes(StandardCharsets.UTF_8));
  }

  /// The date as a DATE, if it is one and moves by whole days, or else as a DATETIME.
  private DateTime date(Row row, int index) {
    var date =
        call.argumentType(0).evalType() == EvalType.DURATION
            ? DateTimes.onDayOf(now, context.zone(), row.integer(index), 0)
            : row.dateTime(index);
    return date.isDate() && !unit.hasClock() ? date : date.withType(TypeCode.DATETIME);
  }

  private DateTime parseDate(Row row) {
    return switch (call.argumentType(0).evalType()) {
      case STRING -> parseDate(TimeArguments.text(row, 0));
      case INT -> NumericDates.parse(row.integer(0), context);
      case REAL -> parseDate(row.real(0));
      default -> parseDate(row.decimal(0).value());
    };
  }

  private DateTime parseDate(String text) {
    var type = DateTimeParser.looksLikeDate(text) ? TypeCode.DATE : TypeCode.DATETIME;
    DateTime date;
    try {
      date = DateTimeParser.parse(text, type, DateTime.FSP_MAX, context);
    } catch (SqlException e) {
      throw e.code() == TimeErrors.NOT_A_NUMBER ? TimeErrors.unreadableField(text) : e;
    }
    if (SqlMode.NO_ZERO_DATE.isOn(context) && (date.year() == 0 || date.hasZeroMonthOrDay())) {
      throw TimeErrors.incorrectDateTime(text);
    }
    return date;
  }

  private DateTime parseDate(double number) {
    long whole = number < 0x1p63 ? (long) number : Long.MIN_VALUE;
    return parseDate(whole, (int) Math.round(number % 1 * 1e6));
  }

  private DateTime parseDate(BigDecimal number) {
    if (number.toBigInteger().bitLength() >= Long.SIZE) {
      throw SqlException.outOfRange("BIGINT", number.toPlainString());
    }
    var fraction = number.remainder(BigDecimal.ONE);
    return parseDate(number.longValue(), fraction.movePointRight(DateTime.FSP_MAX).intValue());
  }

  private DateTime parseDate(long whole, int microsecond) {
    var date = NumericDates.parse(whole, context);
    return date.isDate() ? date : date.withMicrosecond(microsecond);
  }

  private Interval interval(Row row, int index) {
    var type = call.argumentType(1);
    return switch (type.evalType()) {
      case STRING, DECIMAL -> IntervalParser.parse(TimeArguments.text(row, index), unit);
      case REAL -> IntervalParser.parse(intervalText(row.real(index), type.decimals()), unit);
      default ->
          type.isUnsigned() && row.integer(index) < 0
              ? IntervalParser.parse(Long.toUnsignedString(row.integer(index)), unit)
              : IntervalParser.parse(row.integer(index), unit);
    };
  }

  private String intervalText(Row row) {
    var text = TimeArguments.text(row, 0);
    if (unit != IntervalUnit.SECOND) {
      return unit.isCompound() ? text : IntervalParser.integerPrefix(text, context);
    }
    var seconds = DecimalParser.parse(row.bytes(0));
    if (seconds.loss() != Inexact.Loss.NONE) {
      context.onTruncation(TimeErrors.truncated("DECIMAL", text));
    }
    return seconds.value().toFullString();
  }

  private static String intervalText(double number, int decimals) {
    if (decimals < 0 || !Double.isFinite(number)) {
      return Reals.toPlainString(number);
    }
    int scale = Math.min(decimals, Decimal.SCALE_MAX + 1);
    return new BigDecimal(number).setScale(scale, RoundingMode.HALF_EVEN).toPlainString();
  }

  private String intervalText(Decimal number) {
    if (unit.isCompound() || unit == IntervalUnit.SECOND) {
      return number.toString();
    }
    var count = number.round(0).value().toBigInteger();
    if (count.bitLength() < Long.SIZE) {
      return count.toString();
    }
    context.onTruncation(TimeErrors.truncated("DECIMAL", number.toString()));
    return Long.toString(count.signum() < 0 ? Long.MIN_VALUE : Long.MAX_VALUE);
  }
}
