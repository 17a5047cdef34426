package dev.cairn.coprocessor.function.math;

import dev.cairn.coprocessor.expression.FunctionTable;

/// Registers the functions of this package.
public final class MathFunctions {
  private MathFunctions() {}

  public static void register(FunctionTable table) {
    IntegerArithmetic.register(table);
    RealArithmetic.register(table);
    DecimalArithmetic.register(table);
    BitOperations.register(table);
    Rounding.register(table);
    RealFunctions.register(table);
  }
}
