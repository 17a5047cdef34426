package dev.cairn.coprocessor.function.time;

import dev.cairn.base.testing.ManualClock;
import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.Resources;
import dev.cairn.coprocessor.context.TestContexts;
import dev.cairn.coprocessor.expression.Constant;
import dev.cairn.coprocessor.function.Calls;
import dev.cairn.coprocessor.time.DateTimeParser;
import dev.cairn.coprocessor.time.DurationParser;
import dev.cairn.coprocessor.type.SqlType;
import dev.cairn.coprocessor.type.TypeCode;
import java.time.Instant;
import java.time.ZoneId;

/// Date and time literals for [Calls].
final class TimeCalls {
  private TimeCalls() {}

  static SqlType dateTimeType(int fsp) {
    return SqlType.of(TypeCode.DATETIME).withSize(SqlType.UNSPECIFIED, fsp);
  }

  static SqlType timeType(int fsp) {
    return SqlType.of(TypeCode.TIME).withSize(SqlType.UNSPECIFIED, fsp);
  }

  static Constant date(String text) {
    var value = DateTimeParser.parse(text, TypeCode.DATE, 0, TestContexts.select());
    return new Constant(SqlType.of(TypeCode.DATE), column -> column.setDateTime(0, value));
  }

  static Constant dateTime(String text) {
    var value = DateTimeParser.parse(text, TypeCode.DATETIME, fsp(text), TestContexts.select());
    return new Constant(dateTimeType(fsp(text)), column -> column.setDateTime(0, value));
  }

  static Constant time(String text) {
    long nanos = DurationParser.parse(text, fsp(text), TestContexts.select()).nanos();
    return new Constant(timeType(fsp(text)), column -> column.setLong(0, nanos));
  }

  /// Evaluates as a SELECT in a named time zone does, at 2024-02-29 23:30:00.125 UTC.
  static Calls inZone(String zone) {
    var settings = new EvalContext.Settings(ZoneId.of(zone), 0, 4, 1 << 20);
    var clock = new ManualClock(0, Instant.parse("2024-02-29T23:30:00.125Z").toEpochMilli());
    var real = TestContexts.resources();
    var resources = new Resources(clock, real.random(), real.memory(), real.stop());
    return new Calls(new EvalContext(TestContexts.SELECT, settings, resources));
  }

  private static int fsp(String text) {
    return text.contains(".") ? text.length() - text.indexOf('.') - 1 : 0;
  }
}
