package dev.cairn.coprocessor.function.math;

import static dev.cairn.coprocessor.type.EvalType.INT;

import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.expression.FunctionTable;
import dev.cairn.coprocessor.expression.Row;
import dev.cairn.coprocessor.expression.RowFunction;
import java.util.function.Function;
import kvproto.tipb.ScalarFuncSig;

/// The arithmetic of one call on two 64-bit integers, each of which is signed or unsigned.
final class IntegerArithmetic {
  private final EvalContext context;
  private final boolean leftUnsigned;
  private final boolean rightUnsigned;
  private final boolean resultUnsigned;

  private IntegerArithmetic(Call call) {
    context = call.context();
    leftUnsigned = call.argumentType(0).isUnsigned();
    rightUnsigned = call.argumentType(1).isUnsigned();
    // The SQL mode NO_UNSIGNED_SUBTRACTION shows only in the type of the result.
    boolean forcedSigned = call.signature() == ScalarFuncSig.MinusInt && !call.type().isUnsigned();
    resultUnsigned = (leftUnsigned || rightUnsigned) && !forcedSigned;
  }

  static void register(FunctionTable table) {
    add(table, ScalarFuncSig.PlusInt, on -> on::plus);
    add(table, ScalarFuncSig.MinusInt, on -> on::minus);
    add(table, ScalarFuncSig.MultiplyInt, on -> on::multiply);
    add(table, ScalarFuncSig.MultiplyIntUnsigned, on -> on::multiplyUnsigned);
    add(table, ScalarFuncSig.IntDivideInt, on -> on::divide);
    add(table, ScalarFuncSig.ModIntSignedSigned, on -> on::remainder);
    add(table, ScalarFuncSig.ModIntSignedUnsigned, on -> on::remainder);
    add(table, ScalarFuncSig.ModIntUnsignedSigned, on -> on::remainder);
    add(table, ScalarFuncSig.ModIntUnsignedUnsigned, on -> on::remainder);
    table.add(ScalarFuncSig.UnaryMinusInt, call -> negate(call.expect(INT, INT)));
  }

  private static void add(
      FunctionTable table,
      ScalarFuncSig signature,
      Function<IntegerArithmetic, RowFunction> operation) {
    table.add(
        signature,
        call -> {
          var checked = call.expect(INT, INT, INT);
          return checked.eager(operation.apply(new IntegerArithmetic(checked)));
        });
  }

  private void plus(Row row) {
    long left = row.integer(0);
    long right = row.integer(1);
    long sum = left + right;
    long carry = Long.compareUnsigned(sum, left) < 0 ? 1 : 0;
    set(row, high(left, leftUnsigned) + high(right, rightUnsigned) + carry, sum, " + ");
  }

  private void minus(Row row) {
    long left = row.integer(0);
    long right = row.integer(1);
    if (left == 0 && right == Long.MIN_VALUE && !leftUnsigned && !rightUnsigned) {
      // TiDB does not detect this one overflow, and a query must not depend on where it runs.
      row.setInteger(Long.MIN_VALUE);
      return;
    }
    long borrow = Long.compareUnsigned(left, right) < 0 ? 1 : 0;
    set(row, high(left, leftUnsigned) - high(right, rightUnsigned) - borrow, left - right, " - ");
  }

  private void multiply(Row row) {
    long product = row.integer(0) * row.integer(1);
    if (Math.multiplyHigh(row.integer(0), row.integer(1)) != product >> 63) {
      throw overflow(row, false, " * ");
    }
    row.setInteger(product);
  }

  /// As in TiDB, a negative factor counts as a large unsigned one.
  private void multiplyUnsigned(Row row) {
    if (Math.unsignedMultiplyHigh(row.integer(0), row.integer(1)) != 0) {
      throw overflow(row, true, " * ");
    }
    row.setInteger(row.integer(0) * row.integer(1));
  }

  private void divide(Row row) {
    long left = row.integer(0);
    long right = row.integer(1);
    if (right == 0) {
      context.onDivisionByZero();
      return;
    }
    long quotient =
        Long.divideUnsigned(magnitude(left, leftUnsigned), magnitude(right, rightUnsigned));
    boolean negative = quotient != 0 && high(left, leftUnsigned) != high(right, rightUnsigned);
    set(row, negative ? -1 : 0, negative ? -quotient : quotient, ", ");
  }

  private void remainder(Row row) {
    long left = row.integer(0);
    long right = row.integer(1);
    if (right == 0) {
      context.onDivisionByZero();
      return;
    }
    long remainder =
        Long.remainderUnsigned(magnitude(left, leftUnsigned), magnitude(right, rightUnsigned));
    row.setInteger(left < 0 && !leftUnsigned ? -remainder : remainder);
  }

  private static Expression negate(Call call) {
    boolean unsigned = call.argumentType(0).isUnsigned();
    return call.strict(row -> {
      long value = row.integer(0);
      if (unsigned ? value < 0 && value != Long.MIN_VALUE : value == Long.MIN_VALUE) {
        throw SqlException.outOfRange("BIGINT", "-" + text(value, unsigned));
      }
      row.setInteger(-value);
    });
  }

  /// Sets the result from its 128 bits.
  private void set(Row row, long high, long low, String operator) {
    if (high != high(low, resultUnsigned)) {
      throw overflow(row, resultUnsigned, operator);
    }
    row.setInteger(low);
  }

  /// The upper half of a value that is extended to 128 bits.
  private static long high(long value, boolean unsigned) {
    return unsigned ? 0 : value >> 63;
  }

  private static long magnitude(long value, boolean unsigned) {
    return unsigned || value >= 0 ? value : -value;
  }

  private SqlException overflow(Row row, boolean unsigned, String operator) {
    var left = text(row.integer(0), leftUnsigned);
    var right = text(row.integer(1), rightUnsigned);
    return SqlException.outOfRange(
        unsigned ? "BIGINT UNSIGNED" : "BIGINT", "(" + left + operator + right + ")");
  }

  private static String text(long value, boolean unsigned) {
    return unsigned ? Long.toUnsignedString(value) : Long.toString(value);
  }
}
