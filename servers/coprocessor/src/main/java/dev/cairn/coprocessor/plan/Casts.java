package dev.cairn.coprocessor.plan;

import com.google.protobuf.ByteString;
import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.expression.Coercion;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.function.Functions;
import dev.cairn.coprocessor.type.SqlType;
import dev.cairn.coprocessor.type.TypeCode;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import kvproto.tipb.ScalarFuncSig;

/// The casts that TiDB leaves to the store, such as that of a string argument of `SUM`.
final class Casts {
  private static final Map<String, ScalarFuncSig> SIGNATURES =
      Arrays.stream(ScalarFuncSig.values())
          .filter(signature -> signature.name().startsWith("Cast"))
          .collect(Collectors.toUnmodifiableMap(Enum::name, signature -> signature));

  private Casts() {}

  /// `expression` in the representation of `target`.
  static Expression to(SqlType target, Expression expression, EvalContext context) {
    var from = expression.type().evalType();
    if (from == target.evalType() || expression.type().code() == TypeCode.NULL) {
      return Objects.requireNonNull(Coercion.to(target.evalType(), expression, context));
    }
    var name = "Cast" + from.signatureName() + "As" + target.evalType().signatureName();
    var signature = SIGNATURES.get(name);
    if (signature == null) {
      throw RequestException.unsupported("function " + name);
    }
    return Functions.TABLE.compile(
        new Call(signature, target, List.of(expression), ByteString.EMPTY, context));
  }
}
