package dev.cairn.coprocessor.function;

import com.google.protobuf.ByteString;
import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.expression.Row;
import dev.cairn.coprocessor.json.Json;
import dev.cairn.coprocessor.number.NumberText;
import dev.cairn.coprocessor.type.EvalType;
import dev.cairn.coprocessor.type.SqlType;
import dev.cairn.coprocessor.type.TypeCode;
import java.util.List;
import kvproto.tipb.ScalarFuncSig;

/// Decides whether a value of any type is true.
public final class Truth {
  /// The type code of a signed JSON integer, then its eight bytes.
  private static final byte[] JSON_ZERO = {9, 0, 0, 0, 0, 0, 0, 0, 0};

  private Truth() {}

  /// An INT expression that is neither NULL nor zero for the rows that `condition` selects.
  public static Expression isTrue(Expression condition, EvalContext context) {
    var type = condition.type().evalType();
    if (type == EvalType.INT) {
      return condition;
    }
    var result = SqlType.of(TypeCode.LONGLONG);
    return new Call(
            ScalarFuncSig.Unspecified, result, List.of(condition), ByteString.EMPTY, context)
        .strict(row -> row.setBoolean(test(type, row, context)));
  }

  /// Whether the first argument, which is not NULL, is true.
  static boolean test(EvalType type, Row row, EvalContext context) {
    return switch (type) {
      case INT, DURATION -> row.integer(0) != 0;
      case REAL -> row.real(0) != 0;
      case DECIMAL -> row.decimal(0).signum() != 0;
      case STRING -> NumberText.toDouble(row.bytes(0), false, context) != 0;
      case DATETIME -> !row.dateTime(0).isZero();
      case JSON -> Json.compare(row.bytes(0), JSON_ZERO) != 0;
      case VECTOR -> row.bytes(0).length > Integer.BYTES;
    };
  }
}
