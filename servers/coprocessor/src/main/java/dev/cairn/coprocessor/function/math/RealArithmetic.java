package dev.cairn.coprocessor.function.math;

import static dev.cairn.coprocessor.type.EvalType.REAL;

import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.expression.FunctionTable;
import dev.cairn.coprocessor.expression.Row;
import dev.cairn.coprocessor.number.Reals;
import java.util.function.DoubleBinaryOperator;
import kvproto.tipb.ScalarFuncSig;

/// Arithmetic on doubles. An infinite result is an error, and so is a sum that is NaN.
final class RealArithmetic {
  private RealArithmetic() {}

  static void register(FunctionTable table) {
    table.add(ScalarFuncSig.PlusReal, call -> total(call, "+", Double::sum));
    table.add(ScalarFuncSig.MinusReal, call -> total(call, "-", (a, b) -> a - b));
    table.add(ScalarFuncSig.MultiplyReal, call -> total(call, "*", (a, b) -> a * b));
    table.add(ScalarFuncSig.DivideReal, call -> dividing(call, "/", (a, b) -> a / b));
    table.add(ScalarFuncSig.ModReal, call -> dividing(call, "%", (a, b) -> a % b));
    table.add(
        ScalarFuncSig.UnaryMinusReal,
        call -> call.expect(REAL, REAL).strict(row -> row.setReal(-row.real(0))));
  }

  private static Expression total(Call call, String symbol, DoubleBinaryOperator operator) {
    return call.expect(REAL, REAL, REAL).eager(row -> apply(row, symbol, operator));
  }

  private static Expression dividing(Call call, String symbol, DoubleBinaryOperator operator) {
    return call.expect(REAL, REAL, REAL)
        .eager(row -> {
          if (row.real(1) == 0) {
            call.context().onDivisionByZero();
          } else {
            apply(row, symbol, operator);
          }
        });
  }

  private static void apply(Row row, String symbol, DoubleBinaryOperator operator) {
    double result = operator.applyAsDouble(row.real(0), row.real(1));
    boolean isSum = symbol.equals("+") || symbol.equals("-");
    if (Double.isInfinite(result) || (isSum && Double.isNaN(result))) {
      var left = Reals.toGeneralString(row.real(0));
      var right = Reals.toGeneralString(row.real(1));
      throw SqlException.outOfRange("DOUBLE", "(%s %s %s)".formatted(left, symbol, right));
    }
    row.setReal(result);
  }
}
