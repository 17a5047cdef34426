package dev.cairn.coprocessor.function;

import dev.cairn.coprocessor.expression.FunctionTable;
import dev.cairn.coprocessor.function.cast.CastFunctions;
import dev.cairn.coprocessor.function.json.JsonFunctions;
import dev.cairn.coprocessor.function.math.MathFunctions;
import dev.cairn.coprocessor.function.operator.OperatorFunctions;
import dev.cairn.coprocessor.function.regexp.RegexpFunctions;
import dev.cairn.coprocessor.function.string.StringFunctions;
import dev.cairn.coprocessor.function.time.TimeFunctions;

/// The table of all scalar functions.
public final class Functions {
  public static final FunctionTable TABLE = table();

  private Functions() {}

  private static FunctionTable table() {
    var table = new FunctionTable();
    StringFunctions.register(table);
    OperatorFunctions.register(table);
    MathFunctions.register(table);
    CastFunctions.register(table);
    RegexpFunctions.register(table);
    TimeFunctions.register(table);
    JsonFunctions.register(table);
    VectorFunctions.register(table);
    return table;
  }
}
