package dev.cairn.coprocessor.function.string;

import static dev.cairn.coprocessor.type.EvalType.INT;
import static dev.cairn.coprocessor.type.EvalType.STRING;

import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.expression.FunctionTable;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;

/// Registers the functions of this package.

public final class StringFunctions {
  private StringFunctions() {}

  public static void register(FunctionTable table) {
    CharsetFunctions.register(table);
    ConcatFunctions.register(table);
    ConvFunction.register(table);
    HashFunctions.register(table);
    LengthFunctions.register(table);
    MatchFunctions.register(table);
    RewriteFunctions.register(table);
    SubstringFunctions.register(table);
    UuidFunctions.register(table);
  }

  /// A function from one string to another.
  static Expression mapping(Call call, UnaryOperator<byte[]> function) {
    return call.expect(STRING, STRING).eager(row -> row.setBytes(function.apply(row.bytes(0))));
  }

  /// A function from a string to an integer.
  static Expression measuring(Call call, ToLongFunction<byte[]> function) {
    return call.expect(INT, STRING)
        .eager(row -> row.setInteger(function.applyAsLong(row.bytes(0))));
  }
}
