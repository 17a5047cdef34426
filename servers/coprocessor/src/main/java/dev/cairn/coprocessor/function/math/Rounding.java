package dev.cairn.coprocessor.function.math;

import static dev.cairn.coprocessor.type.EvalType.DECIMAL;
import static dev.cairn.coprocessor.type.EvalType.INT;
import static dev.cairn.coprocessor.type.EvalType.REAL;

import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.decimal.Decimal;
import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.expression.FunctionTable;
import dev.cairn.coprocessor.expression.Row;
import dev.cairn.coprocessor.expression.ScalarFunction;
import dev.cairn.coprocessor.number.Decimals;
import java.math.RoundingMode;
import java.util.function.DoubleUnaryOperator;
import java.util.function.UnaryOperator;
import kvproto.tipb.ScalarFuncSig;

/// ABS, SIGN, CEIL, FLOOR, and ROUND to a whole number.
final class Rounding {
  private Rounding() {}

  static void register(FunctionTable table) {
    table.add(ScalarFuncSig.AbsInt, call -> call.expect(INT, INT).strict(Rounding::abs));
    table.add(ScalarFuncSig.AbsUInt, Rounding::unchanged);
    table.add(ScalarFuncSig.AbsReal, ofReal(Math::abs));
    table.add(ScalarFuncSig.AbsDecimal, ofDecimal(Decimal::abs));
    table.add(
        ScalarFuncSig.Sign,
        call -> call.expect(INT, REAL).strict(row -> row.setInteger(sign(row.real(0)))));
    table.add(ScalarFuncSig.RoundInt, Rounding::unchanged);
    table.add(ScalarFuncSig.RoundReal, ofReal(x -> Double.isNaN(x) ? 0 : Math.rint(x)));
    table.add(ScalarFuncSig.RoundDec, toDecimal(RoundingMode.HALF_UP));
    table.add(ScalarFuncSig.CeilIntToInt, Rounding::unchanged);
    table.add(ScalarFuncSig.CeilIntToDec, Rounding::integerToDecimal);
    table.add(ScalarFuncSig.CeilReal, ofReal(Math::ceil));
    table.add(ScalarFuncSig.CeilDecToDec, toDecimal(RoundingMode.CEILING));
    table.add(ScalarFuncSig.CeilDecToInt, toInteger(RoundingMode.CEILING));
    table.add(ScalarFuncSig.FloorIntToInt, Rounding::unchanged);
    table.add(ScalarFuncSig.FloorIntToDec, Rounding::integerToDecimal);
    table.add(ScalarFuncSig.FloorReal, ofReal(Math::floor));
    table.add(ScalarFuncSig.FloorDecToDec, toDecimal(RoundingMode.FLOOR));
    table.add(ScalarFuncSig.FloorDecToInt, toInteger(RoundingMode.FLOOR));
  }

  private static long sign(double value) {
    return Double.isNaN(value) ? -1 : (long) Math.signum(value);
  }

  private static void abs(Row row) {
    if (row.integer(0) == Long.MIN_VALUE) {
      throw SqlException.outOfRange("BIGINT", "abs(" + Long.MIN_VALUE + ")");
    }
    row.setInteger(Math.abs(row.integer(0)));
  }

  private static Expression unchanged(Call call) {
    return call.expect(INT, INT).strict(row -> row.setArgument(0));
  }

  private static Expression integerToDecimal(Call call) {
    var checked = call.expect(DECIMAL, INT);
    boolean unsigned = checked.argumentType(0).isUnsigned();
    return checked.strict(row ->
        row.setDecimal(unsigned ? Decimal.ofUnsigned(row.integer(0)) : Decimal.of(row.integer(0))));
  }

  private static ScalarFunction ofReal(DoubleUnaryOperator operator) {
    return call ->
        call.expect(REAL, REAL).strict(row -> row.setReal(operator.applyAsDouble(row.real(0))));
  }

  private static ScalarFunction ofDecimal(UnaryOperator<Decimal> operator) {
    return call ->
        call.expect(DECIMAL, DECIMAL).strict(row -> row.setDecimal(operator.apply(row.decimal(0))));
  }

  private static ScalarFunction toDecimal(RoundingMode mode) {
    return ofDecimal(value -> value.round(0, mode));
  }

  private static ScalarFunction toInteger(RoundingMode mode) {
    return call ->
        call.expect(INT, DECIMAL)
            .strict(row -> {
              var whole = row.decimal(0).round(0, mode);
              if (!Decimals.fits(whole, false)) {
                throw SqlException.outOfRange("BIGINT", whole.toString());
              }
              row.setInteger(whole.value().longValue());
            });
  }
}
