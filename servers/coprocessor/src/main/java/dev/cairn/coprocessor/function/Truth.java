package dev.cairn.coprocessor.function;

import com.google.protobuf.ByteString;
import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.function.operator.TruthTests;
import dev.cairn.coprocessor.type.EvalType;
import dev.cairn.coprocessor.type.SqlType;
import dev.cairn.coprocessor.type.TypeCode;
import java.util.List;
import kvproto.tipb.ScalarFuncSig;

/// Turns a value of any type into a condition.
public final class Truth {
  private Truth() {}

  /// An INT expression that is neither NULL nor zero for the rows that `condition` selects.
  public static Expression isTrue(Expression condition, EvalContext context) {
    if (condition.type().evalType() == EvalType.INT) {
      return condition;
    }
    return TruthTests.orNull(callOn(condition, context), true);
  }

  /// The same for TiDB's vectorized filter, which judges an ENUM or SET by its text. If the empty
  /// text is a member, the value 0 is taken for that member, and is true like all others.
  public static Expression isTrueVectorized(Expression condition, EvalContext context) {
    var type = condition.type();
    return type.isHybrid() && type.elements().contains("")
        ? callOn(condition, context).strict(row -> row.setBoolean(true))
        : isTrue(condition, context);
  }

  private static Call callOn(Expression condition, EvalContext context) {
    var result = SqlType.of(TypeCode.LONGLONG);
    return new Call(
        ScalarFuncSig.Unspecified, result, List.of(condition), ByteString.EMPTY, context);
  }
}
