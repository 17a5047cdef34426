package dev.cairn.coprocessor.function.math;

import static dev.cairn.coprocessor.type.EvalType.INT;

import dev.cairn.coprocessor.expression.FunctionTable;
import dev.cairn.coprocessor.expression.ScalarFunction;
import java.util.function.LongBinaryOperator;
import kvproto.tipb.ScalarFuncSig;

/// `&`, `|`, `^`, `~`, `<<` and `>>` on unsigned 64-bit integers.
final class BitOperations {
  private BitOperations() {}

  static void register(FunctionTable table) {
    table.add(ScalarFuncSig.BitAndSig, binary((a, b) -> a & b));
    table.add(ScalarFuncSig.BitOrSig, binary((a, b) -> a | b));
    table.add(ScalarFuncSig.BitXorSig, binary((a, b) -> a ^ b));
    table.add(ScalarFuncSig.LeftShift, binary((a, b) -> shiftsAll(b) ? 0 : a << b));
    table.add(ScalarFuncSig.RightShift, binary((a, b) -> shiftsAll(b) ? 0 : a >>> b));
    table.add(
        ScalarFuncSig.BitNegSig,
        call -> call.expect(INT, INT).strict(row -> row.setInteger(~row.integer(0))));
  }

  private static ScalarFunction binary(LongBinaryOperator operator) {
    return call ->
        call.expect(INT, INT, INT)
            .eager(row -> row.setInteger(operator.applyAsLong(row.integer(0), row.integer(1))));
  }

  private static boolean shiftsAll(long distance) {
    return distance < 0 || distance >= Long.SIZE;
  }
}
