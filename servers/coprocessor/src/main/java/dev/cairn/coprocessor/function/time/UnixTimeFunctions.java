package dev.cairn.coprocessor.function.time;

import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.decimal.Decimal;
import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.expression.FailsAsNull;
import dev.cairn.coprocessor.expression.FunctionTable;
import dev.cairn.coprocessor.expression.LenientArgument;
import dev.cairn.coprocessor.expression.Row;
import dev.cairn.coprocessor.time.DateTime;
import dev.cairn.coprocessor.time.TimeErrors;
import dev.cairn.coprocessor.time.TimeZones;
import dev.cairn.coprocessor.type.EvalType;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Instant;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import kvproto.tipb.ScalarFuncSig;
import org.jspecify.annotations.Nullable;

/// The functions that convert between instants and the statement's time zone.
final class UnixTimeFunctions {
  /// The first second after 3001-01-18 in UTC, where MySQL's range ends.
  private static final long SECONDS_END = 32_536_771_200L;

  private static final BigDecimal DECIMAL_SECONDS_END = BigDecimal.valueOf(SECONDS_END);

  /// The errors for an invalid UUID and for bytes that are not in a character set.
  private static final Set<Integer> UNCONVERTIBLE_TEXT = Set.of(1411, 3854);

  private static final Pattern NEGATION_OVERFLOW =
      Pattern.compile("BIGINT value is out of range in '(abs.*|--?\\d{19,20}')");

  private UnixTimeFunctions() {}

  static void register(FunctionTable table) {
    table.add(ScalarFuncSig.UnixTimestampInt, UnixTimeFunctions::toInteger);
    table.add(ScalarFuncSig.UnixTimestampDec, UnixTimeFunctions::toDecimal);
    table.add(
        ScalarFuncSig.FromUnixTime1Arg,
        call ->
            call.expect(EvalType.DATETIME, EvalType.DECIMAL)
                .strict(row -> row.setDateTime(fromSeconds(call, row))));
    table.add(ScalarFuncSig.FromUnixTime2Arg, UnixTimeFunctions::formatted);
    table.add(
        ScalarFuncSig.SysDateWithoutFsp,
        call -> call.expect(EvalType.DATETIME).strict(row -> row.setDateTime(now(call, 0))));
    table.add(
        ScalarFuncSig.SysDateWithFsp,
        call ->
            call.expect(EvalType.DATETIME, EvalType.INT)
                .strict(row -> row.setDateTime(now(call, row.integer(0)))));
  }

  /// A time that daylight saving time skips counts as the end of the gap.
  private static Expression toInteger(Call call) {
    var zeroIfInvalid =
        zeroIf(error -> error.code() == TimeErrors.WRONG_VALUE || givesZero(call, error));
    return LenientArgument.wrap(call.expect(EvalType.INT, EvalType.DATETIME), zeroIfInvalid)
        .strict(row -> {
          var instant = TimeZones.instantOrTransition(row.dateTime(0), call.context().zone());
          row.setInteger(instant != null && isInRange(instant) ? instant.getEpochSecond() : 0);
        });
  }

  /// A time that daylight saving time skips gives 0.
  private static Expression toDecimal(Call call) {
    int scale = fsp(call);
    return LenientArgument.wrap(
            call.expect(EvalType.DECIMAL, EvalType.DATETIME),
            zeroIf(error -> givesZero(call, error)))
        .strict(row -> {
          var instant = row.dateTime(0).toInstant(call.context().zone());
          if (instant == null || !isInRange(instant)) {
            row.setDecimal(Decimal.ZERO);
            return;
          }
          long micros = instant.getEpochSecond() * 1_000_000 + instant.getNano() / 1000;
          var seconds = BigDecimal.valueOf(micros, DateTime.FSP_MAX);
          row.setDecimal(Decimal.of(seconds.setScale(scale, RoundingMode.DOWN)));
        });
  }

  private static LenientArgument.Substitute zeroIf(Predicate<SqlException> condition) {
    return (error, column, row) -> {
      if (condition.test(error)) {
        column.setDateTime(row, DateTime.ZERO);
      }
    };
  }

  /// TiDB ignores the error of the argument. With these errors, it does not mark the value as NULL.
  private static boolean givesZero(Call call, SqlException error) {
    if (call.argument(0) instanceof FailsAsNull) {
      return false;
    }
    return UNCONVERTIBLE_TEXT.contains(error.code())
        || NEGATION_OVERFLOW.matcher(String.valueOf(error.getMessage())).matches();
  }

  private static boolean isInRange(Instant instant) {
    return instant.getEpochSecond() >= 1 && instant.getEpochSecond() < SECONDS_END;
  }

  private static Expression formatted(Call call) {
    return call.expect(EvalType.STRING, EvalType.DECIMAL, EvalType.STRING)
        .eager(row -> {
          var time = fromSeconds(call, row);
          if (time != null) {
            TimeArguments.setFormatted(row, time, 1);
          }
        });
  }

  private static @Nullable DateTime fromSeconds(Call call, Row row) {
    var seconds = row.decimal(0).value();
    if (seconds.signum() < 0 || seconds.compareTo(DECIMAL_SECONDS_END) >= 0) {
      return null;
    }
    return localTime(call, seconds, fsp(call));
  }

  private static DateTime now(Call call, long fsp) {
    var seconds = BigDecimal.valueOf(call.context().now().toEpochMilli(), 3);
    return localTime(call, seconds, Math.clamp(fsp, 0, DateTime.FSP_MAX));
  }

  private static DateTime localTime(Call call, BigDecimal seconds, int fsp) {
    long micros =
        seconds.setScale(fsp, RoundingMode.HALF_UP).movePointRight(DateTime.FSP_MAX).longValue();
    var instant = Instant.ofEpochSecond(micros / 1_000_000, micros % 1_000_000 * 1000);
    return DateTime.of(instant, call.context().zone()).withFsp(fsp);
  }

  private static int fsp(Call call) {
    int decimals = call.type().decimals();
    return decimals < 0 ? DateTime.FSP_MAX : Math.min(decimals, DateTime.FSP_MAX);
  }
}
