package dev.cairn.coprocessor.function.operator;

import static dev.cairn.coprocessor.type.EvalType.DECIMAL;
import static dev.cairn.coprocessor.type.EvalType.INT;
import static dev.cairn.coprocessor.type.EvalType.JSON;
import static dev.cairn.coprocessor.type.EvalType.REAL;
import static dev.cairn.coprocessor.type.EvalType.VECTOR;

import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.expression.FunctionTable;
import dev.cairn.coprocessor.expression.Row;
import dev.cairn.coprocessor.expression.ScalarFunction;
import dev.cairn.coprocessor.json.Json;
import dev.cairn.coprocessor.number.NumberText;
import dev.cairn.coprocessor.type.EvalType;
import dev.cairn.coprocessor.vector.Vectors;
import java.util.List;
import java.util.function.Predicate;
import kvproto.tipb.ScalarFuncSig;

/// NOT, XOR, IS TRUE, IS FALSE and IS NULL.
public final class TruthTests {
  private TruthTests() {}

  static void register(FunctionTable table) {
    for (var type : List.of(INT, REAL, DECIMAL, VECTOR)) {
      add(table, type, "IsTrue", call -> orFalse(call, true));
      add(table, type, "IsFalse", call -> orFalse(call, false));
      add(table, type, "IsTrueWithNull", call -> orNull(call, true));
      add(table, type, "IsFalseWithNull", call -> orNull(call, false));
    }
    for (var type : List.of(INT, REAL, DECIMAL, JSON)) {
      var signature = type == JSON ? ScalarFuncSig.UnaryNotJSON : Signatures.of("UnaryNot", type);
      table.add(signature, call -> orNull(call.expect(INT, type), false));
    }
    for (var type : EvalType.values()) {
      add(table, type, "IsNull", call -> call.withNulls(row -> row.setBoolean(row.isNull(0))));
    }
    table.add(
        ScalarFuncSig.LogicalXor,
        call ->
            call.expect(INT, INT, INT)
                .eager(row -> row.setBoolean((row.integer(0) != 0) != (row.integer(1) != 0))));
  }

  /// Whether the only argument is as true as `expected`, or NULL if it is NULL.
  public static Expression orNull(Call call, boolean expected) {
    var isTrue = isTrue(call);
    return call.strict(row -> row.setBoolean(isTrue.test(row) == expected));
  }

  private static Expression orFalse(Call call, boolean expected) {
    var isTrue = isTrue(call);
    return call.withNulls(row -> row.setBoolean(!row.isNull(0) && isTrue.test(row) == expected));
  }

  private static Predicate<Row> isTrue(Call call) {
    return switch (call.argumentType(0).evalType()) {
      case INT, DURATION -> row -> row.integer(0) != 0;
      case REAL -> row -> row.real(0) != 0;
      case DECIMAL -> row -> !row.decimal(0).isFalse();
      case STRING -> row -> NumberText.toDouble(row.bytes(0), false, call.context()) != 0;
      case DATETIME -> row -> !row.dateTime(0).isZero();
      case JSON -> row -> Json.isTrue(row.bytes(0));
      case VECTOR -> row -> Vectors.dimensions(row.bytes(0)) != 0;
    };
  }

  private static void add(
      FunctionTable table, EvalType type, String suffix, ScalarFunction function) {
    table.add(
        ScalarFuncSig.valueOf(type.signatureName() + suffix),
        call -> function.compile(call.expect(INT, type)));
  }
}
