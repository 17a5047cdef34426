package dev.cairn.coprocessor.codec;

import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.decimal.Decimal;
import dev.cairn.coprocessor.time.DateTime;
import dev.cairn.coprocessor.type.EvalType;
import dev.cairn.coprocessor.type.SqlType;
import dev.cairn.coprocessor.type.TypeCode;
import java.time.ZoneId;
import java.time.ZoneOffset;

/// Turns values as they are stored, in any format, into the values of a column.
final class StoredValues {
  private StoredValues() {}

  /// Integers also stand for durations, packed times and the members of an ENUM or SET.
  static void setInteger(long value, SqlType type, ZoneId zone, Column column, int row) {
    switch (type.evalType()) {
      case INT -> column.setLong(row, isUnknownMember(value, type) ? 0 : value);
      case DURATION -> column.setLong(row, value);
      case DATETIME -> column.setDateTime(row, time(value, type, zone));
      default -> throw mismatch("an integer", type);
    }
  }

  private static boolean isUnknownMember(long value, SqlType type) {
    return type.code() == TypeCode.ENUM
        && !type.elements().isEmpty()
        && Long.compareUnsigned(value, type.elements().size()) > 0;
  }

  private static DateTime time(long packed, SqlType type, ZoneId zone) {
    var time = DateTime.fromPacked(packed, type.code(), Math.clamp(type.decimals(), 0, 6));
    return isZoned(type, zone) ? time.convertZone(ZoneOffset.UTC, zone) : time;
  }

  /// Whether values differ from their stored form, which is in UTC.
  static boolean isZoned(SqlType type, ZoneId zone) {
    return type.code() == TypeCode.TIMESTAMP && !zone.equals(ZoneOffset.UTC);
  }

  static void setFloat(double value, SqlType type, Column column, int row) {
    require(EvalType.REAL, "a float", type);
    column.setDouble(row, type.code() == TypeCode.FLOAT ? (float) value : value);
  }

  /// A column whose scale was reduced may still hold values with more digits.
  static void setDecimal(Decimal value, SqlType type, Column column, int row) {
    require(EvalType.DECIMAL, "a decimal", type);
    boolean isTooPrecise = type.decimals() >= 0 && value.scale() > type.decimals();
    column.setDecimal(row, isTooPrecise ? value.round(type.decimals()) : value);
  }

  static void require(EvalType expected, String found, SqlType type) {
    if (type.evalType() != expected) {
      throw mismatch(found, type);
    }
  }

  private static RequestException mismatch(String found, SqlType type) {
    return RequestException.undecodable("found " + found + " for the type " + type.code());
  }
}
