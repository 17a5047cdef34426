package dev.cairn.coprocessor.function.json;

import static dev.cairn.coprocessor.type.EvalType.DATETIME;
import static dev.cairn.coprocessor.type.EvalType.DECIMAL;
import static dev.cairn.coprocessor.type.EvalType.DURATION;
import static dev.cairn.coprocessor.type.EvalType.INT;
import static dev.cairn.coprocessor.type.EvalType.JSON;
import static dev.cairn.coprocessor.type.EvalType.REAL;
import static dev.cairn.coprocessor.type.EvalType.STRING;

import dev.cairn.coprocessor.context.MemoryBudget;
import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.expression.FunctionTable;
import dev.cairn.coprocessor.expression.Row;
import dev.cairn.coprocessor.function.cast.StringResults;
import dev.cairn.coprocessor.json.Json;
import dev.cairn.coprocessor.json.JsonMemory;
import dev.cairn.coprocessor.json.JsonParser;
import dev.cairn.coprocessor.json.JsonValue;
import dev.cairn.coprocessor.json.JsonValues;
import dev.cairn.coprocessor.number.ResultTypes;
import dev.cairn.coprocessor.time.DateTime;
import dev.cairn.coprocessor.type.EvalType;
import dev.cairn.coprocessor.type.SqlType;
import dev.cairn.coprocessor.type.TypeCode;
import java.util.Arrays;
import java.util.function.Function;
import kvproto.tipb.ScalarFuncSig;

/// The casts from and to JSON.
final class JsonCasts {
  private JsonCasts() {}

  static void register(FunctionTable table) {
    table.add(ScalarFuncSig.CastIntAsJson, JsonCasts::fromInteger);
    table.add(
        ScalarFuncSig.CastRealAsJson, call -> from(call, REAL, row -> JsonValues.of(row.real(0))));
    table.add(
        ScalarFuncSig.CastDecimalAsJson,
        call -> from(call, DECIMAL, row -> JsonValues.of(row.decimal(0).toDouble())));
    table.add(ScalarFuncSig.CastStringAsJson, JsonCasts::fromString);
    table.add(
        ScalarFuncSig.CastTimeAsJson,
        call -> from(call, DATETIME, row -> JsonValues.of(row.dateTime(0))));
    table.add(
        ScalarFuncSig.CastDurationAsJson,
        call -> from(call, DURATION, row -> JsonValues.ofTime(row.integer(0), DateTime.FSP_MAX)));
    table.add(
        ScalarFuncSig.CastJsonAsJson,
        call -> call.expect(JSON, JSON).strict(row -> row.setArgument(0)));
    table.add(ScalarFuncSig.CastJsonAsInt, JsonCasts::toInteger);
    table.add(ScalarFuncSig.CastJsonAsReal, JsonCasts::toReal);
    table.add(ScalarFuncSig.CastJsonAsDecimal, JsonCasts::toDecimal);
    table.add(ScalarFuncSig.CastJsonAsString, JsonCasts::toText);
    table.add(ScalarFuncSig.CastJsonAsTime, JsonTimes::toDateTime);
    table.add(ScalarFuncSig.CastJsonAsDuration, JsonTimes::toDuration);
  }

  private static Expression from(Call call, EvalType type, Function<Row, JsonValue> conversion) {
    return call.expect(JSON, type).strict(row -> row.setBytes(conversion.apply(row).toDocument()));
  }

  private static Expression fromInteger(Call call) {
    var type = call.expect(JSON, INT).argumentType(0);
    if (type.has(SqlType.BOOLEAN_FLAG)) {
      return from(call, INT, row -> JsonValues.of(row.integer(0) != 0));
    }
    if (type.isUnsigned() || type.code() == TypeCode.YEAR) {
      return from(call, INT, row -> JsonValues.ofUnsigned(row.integer(0)));
    }
    return from(call, INT, row -> JsonValues.of(row.integer(0)));
  }

  /// A string is parsed where a document is expected, and is a JSON string where a value is.
  private static Expression fromString(Call call) {
    var converted = call.expect(JSON, STRING).argumentType(0);
    boolean isBinary = Math.abs(converted.collation()) == -SqlType.BINARY_COLLATION;
    if (isBinary && !call.argumentType(0).isHybrid()) {
      return from(call, STRING, row -> opaque(row, converted));
    }
    if (call.type().has(SqlType.PARSE_TO_JSON_FLAG)) {
      return from(call, STRING, JsonCasts::parse);
    }
    return from(call, STRING, row -> JsonValues.ofString(row.bytes(0)));
  }

  private static JsonValue parse(Row row) {
    row.expectBytes(JsonParser.estimateMemory(row.bytes(0)));
    return JsonParser.parse(row.bytes(0));
  }

  /// A BINARY(n) value has exactly n bytes.
  private static JsonValue opaque(Row row, SqlType type) {
    if (type.code() != TypeCode.STRING || type.length() <= 0) {
      return JsonValues.ofOpaque(type.code(), row.bytes(0));
    }
    row.expectBytes(type.length());
    return JsonValues.ofOpaque(type.code(), Arrays.copyOf(row.bytes(0), type.length()));
  }

  private static Expression toInteger(Call call) {
    boolean unsigned = call.type().isUnsigned();
    return call.expect(INT, JSON)
        .strict(row -> row.setInteger(JsonNumbers.toInteger(json(row), unsigned, call.context())));
  }

  private static Expression toReal(Call call) {
    return call.expect(REAL, JSON)
        .strict(row -> row.setReal(JsonNumbers.toReal(json(row), call.context())));
  }

  private static Expression toDecimal(Call call) {
    return call.expect(DECIMAL, JSON)
        .strict(row -> {
          var value = JsonNumbers.toDecimal(json(row), call.context());
          row.setDecimal(ResultTypes.fit(value, call.type(), call.context()));
        });
  }

  private static Expression toText(Call call) {
    return call.expect(STRING, JSON)
        .strict(row -> {
          if (row.bytes(0).length >= MemoryBudget.TEMPORARY_BYTES_MIN) {
            call.context().memory().countTemporary(JsonMemory.toPrint(json(row)));
          }
          row.setBytes(StringResults.cut(Json.toText(row.bytes(0)), call.type(), call.context()));
        });
  }

  private static JsonValue json(Row row) {
    return JsonValue.of(row.bytes(0));
  }
}
