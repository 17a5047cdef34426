package dev.cairn.coprocessor.function.time;

import dev.cairn.coprocessor.expression.FunctionTable;

/// Lists the families of date and time functions.
public final class TimeFunctions {
  private TimeFunctions() {}

  public static void register(FunctionTable table) {
    CastsToTime.register(table);
    CalendarFunctions.register(table);
    DurationFunctions.register(table);
    UnixTimeFunctions.register(table);
    CastsFromTime.register(table);
    DateArithmetic.register(table);
  }
}
