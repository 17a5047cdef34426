package dev.cairn.coprocessor.function.math;

import static dev.cairn.coprocessor.type.EvalType.DECIMAL;
import static dev.cairn.coprocessor.type.EvalType.INT;

import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.decimal.Decimal;
import dev.cairn.coprocessor.decimal.Inexact;
import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.expression.FunctionTable;
import dev.cairn.coprocessor.expression.Row;
import dev.cairn.coprocessor.expression.RowFunction;
import dev.cairn.coprocessor.number.Decimals;
import dev.cairn.coprocessor.type.EvalType;
import java.math.RoundingMode;
import java.util.function.BinaryOperator;
import kvproto.tipb.ScalarFuncSig;

/// Arithmetic on decimals.
final class DecimalArithmetic {
  private DecimalArithmetic() {}

  static void register(FunctionTable table) {
    table.add(ScalarFuncSig.PlusDecimal, call -> total(call, Decimal::add));
    table.add(ScalarFuncSig.MinusDecimal, call -> total(call, Decimal::subtract));
    table.add(ScalarFuncSig.MultiplyDecimal, call -> total(call, Decimal::multiply));
    table.add(
        ScalarFuncSig.DivideDecimal, call -> dividing(call, DECIMAL, row -> divide(row, call)));
    table.add(
        ScalarFuncSig.IntDivideDecimal,
        call -> dividing(call, INT, row -> divideToInteger(row, call)));
    table.add(
        ScalarFuncSig.ModDecimal,
        call ->
            dividing(
                call, DECIMAL, row -> row.setDecimal(row.decimal(0).remainder(row.decimal(1)))));
    table.add(
        ScalarFuncSig.UnaryMinusDecimal,
        call ->
            call.expect(DECIMAL, DECIMAL).strict(row -> row.setDecimal(row.decimal(0).negate())));
  }

  private static Expression total(Call call, BinaryOperator<Decimal> operator) {
    return call.expect(DECIMAL, DECIMAL, DECIMAL)
        .eager(row -> row.setDecimal(operator.apply(row.decimal(0), row.decimal(1))));
  }

  private static Expression dividing(Call call, EvalType result, RowFunction function) {
    return call.expect(result, DECIMAL, DECIMAL)
        .eager(row -> {
          if (row.decimal(1).signum() == 0) {
            call.context().onDivisionByZero();
          } else {
            function.apply(row);
          }
        });
  }

  private static void divide(Row row, Call call) {
    var quotient = quotient(row, call.context());
    var value = quotient.value();
    if (quotient.loss() == Inexact.Loss.OVERFLOW) {
      throw overflow("DECIMAL", row, "/");
    }
    boolean pads = quotient.loss() == Inexact.Loss.NONE && value.scale() < call.type().decimals();
    row.setDecimal(pads ? value.round(call.type().decimals()) : value);
  }

  private static void divideToInteger(Row row, Call call) {
    var whole = quotient(row, call.context()).value().round(0, RoundingMode.DOWN);
    boolean unsigned = call.argumentType(0).isUnsigned() || call.argumentType(1).isUnsigned();
    if (!Decimals.fits(whole, unsigned)) {
      throw overflow(unsigned ? "BIGINT UNSIGNED" : "BIGINT", row, "DIV");
    }
    row.setInteger(whole.value().longValue());
  }

  private static Inexact quotient(Row row, EvalContext context) {
    var quotient =
        row.decimal(0).divide(row.decimal(1), context.settings().divPrecisionIncrement());
    if (quotient.loss() == Inexact.Loss.TRUNCATED) {
      context.onTruncation(SqlException.truncated("DECIMAL", quotient.value().toString()));
    }
    return quotient;
  }

  private static SqlException overflow(String type, Row row, String operator) {
    return SqlException.outOfRange(
        type, "(%s %s %s)".formatted(row.decimal(0), operator, row.decimal(1)));
  }
}
