package dev.cairn.coprocessor.function.operator;

import dev.cairn.coprocessor.expression.FunctionTable;

/// Registers the functions of this package.
public final class OperatorFunctions {
  private OperatorFunctions() {}

  public static void register(FunctionTable table) {
    Comparison.register(table);
    InList.register(table);
    Junction.register(table);
    TruthTests.register(table);
    Choice.register(table);
    Coalesce.register(table);
  }
}
