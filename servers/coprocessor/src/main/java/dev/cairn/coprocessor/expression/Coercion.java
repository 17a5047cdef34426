package dev.cairn.coprocessor.expression;

import com.google.protobuf.ByteString;
import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.type.EvalType;
import dev.cairn.coprocessor.type.HybridValues;
import dev.cairn.coprocessor.type.SqlType;
import dev.cairn.coprocessor.type.TypeCode;
import java.util.List;
import kvproto.tipb.ScalarFuncSig;
import org.jspecify.annotations.Nullable;

/// The conversions for which TiDB sends no cast: of NULL to any type, and of BIT, ENUM and SET
/// values to strings.
public final class Coercion {
  private Coercion() {}

  /// `expression` with values of type `target`, or null if that needs a cast.
  public static @Nullable Expression to(
      EvalType target, Expression expression, EvalContext context) {
    var type = expression.type();
    if (type.evalType() == target) {
      return expression;
    }
    if (expression instanceof Constant constant && constant.value().isNull(0)) {
      return Constant.ofNull(retype(type, target));
    }
    var call =
        new Call(
            ScalarFuncSig.Unspecified,
            retype(type, target),
            List.of(expression),
            ByteString.EMPTY,
            context);
    if (type.code() == TypeCode.NULL) {
      return call.strict(_ -> {});
    }
    if (type.isHybrid() && target == EvalType.STRING) {
      return call.strict(row -> row.setBytes(HybridValues.toBytes(type, row.integer(0))));
    }
    return null;
  }

  /// `type` with the most general type code of `target`.
  static SqlType retype(SqlType type, EvalType target) {
    var code =
        switch (target) {
          case INT -> TypeCode.LONGLONG;
          case REAL -> TypeCode.DOUBLE;
          case DECIMAL -> TypeCode.DECIMAL;
          case STRING -> TypeCode.VAR_STRING;
          case DATETIME -> TypeCode.DATETIME;
          case DURATION -> TypeCode.TIME;
          case JSON -> TypeCode.JSON;
          case VECTOR -> TypeCode.VECTOR;
        };
    return new SqlType(
        code, type.flags(), type.length(), type.decimals(), type.collation(), type.elements());
  }
}
