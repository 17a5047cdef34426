package dev.cairn.coprocessor.function.time;

import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.decimal.Decimal;
import dev.cairn.coprocessor.decimal.DecimalParser;
import dev.cairn.coprocessor.decimal.Inexact;
import dev.cairn.coprocessor.expression.Call;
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
    this.unit = Arguments.unit(call, 2);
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
          subtracts ? "date_sub" : "date_add",
          ScalarFuncSig.valueOf((subtracts ? "SubDate" : "AddDate") + suffix),
          unchecked -> {
            var call = unchecked.expect(result, date, interval, EvalType.STRING);
            return call.withNulls(
                Arguments.reporting(call, new DateArithmetic(call, subtracts)::apply));
          });
    }
  }

  /// Each argument is read, and may raise a warning, even if the other is NULL.
  private void apply(Row row) {
    var interval = row.isNull(1) ? null : interval(row);
    if (row.isNull(0)) {
      return;
    }
    if (call.type().evalType() == EvalType.DURATION) {
      if (interval != null) {
        row.setInteger(row.integer(0) + interval.toDuration(unit) * (subtracts ? -1 : 1));
      }
      return;
    }
    var date = date(row);
    if (interval == null) {
      return;
    }
    var moved = (subtracts ? interval.negate() : interval).addTo(date, context);
    if (call.type().evalType() == EvalType.STRING) {
      var text = moved.withFsp(moved.microsecond() == 0 ? 0 : DateTime.FSP_MAX).toString();
      row.setBytes(text.getBytes(StandardCharsets.UTF_8));
    } else {
      row.setDateTime(moved.withFsp(call.type().decimals()));
    }
  }

  /// The first argument as a DATE, if it is one and moves by whole days, or else as a DATETIME.
  private DateTime date(Row row) {
    var date =
        switch (call.argumentType(0).evalType()) {
          case STRING -> parseDate(Arguments.text(row, 0));
          case INT -> NumericDates.parse(row.integer(0), context);
          case REAL -> parseDate(row.real(0));
          case DECIMAL -> parseDate(row.decimal(0).value());
          case DURATION -> DateTimes.onDayOf(now, context.zone(), row.integer(0), 0);
          default -> row.dateTime(0);
        };
    return date.isDate() && !unit.hasClock() ? date : date.withType(TypeCode.DATETIME);
  }

  private DateTime parseDate(String text) {
    var type = DateTimeParser.looksLikeDate(text) ? TypeCode.DATE : TypeCode.DATETIME;
    DateTime date;
    try {
      date = DateTimeParser.parse(text, type, DateTime.FSP_MAX, context);
    } catch (SqlException e) {
      throw e.code() == TimeErrors.NOT_A_NUMBER ? TimeErrors.unreadable(text) : e;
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

  private Interval interval(Row row) {
    var type = call.argumentType(1);
    return switch (type.evalType()) {
      case STRING -> IntervalParser.parse(intervalText(row), unit);
      case REAL -> IntervalParser.parse(intervalText(row.real(1), type.decimals()), unit);
      case DECIMAL -> IntervalParser.parse(intervalText(row.decimal(1)), unit);
      default ->
          type.isUnsigned() && row.integer(1) < 0
              ? IntervalParser.parse(Long.toUnsignedString(row.integer(1)), unit)
              : IntervalParser.parse(row.integer(1), unit);
    };
  }

  private String intervalText(Row row) {
    var text = Arguments.text(row, 1);
    if (unit != IntervalUnit.SECOND) {
      return unit.isCompound() ? text : IntervalParser.integerPrefix(text, context);
    }
    var seconds = DecimalParser.parse(row.bytes(1));
    if (seconds.loss() != Inexact.Loss.NONE) {
      context.onTruncation(TimeErrors.truncated("DECIMAL", text));
    }
    return seconds.value().toFullString();
  }

  private static String intervalText(double number, int decimals) {
    if (decimals < 0) {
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
