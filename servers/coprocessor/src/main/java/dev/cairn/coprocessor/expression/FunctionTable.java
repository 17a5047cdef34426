package dev.cairn.coprocessor.expression;

import dev.cairn.coprocessor.context.RequestException;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import kvproto.tipb.ScalarFuncSig;

/// Maps signatures to their implementations. Filled once, then read by any thread.
public final class FunctionTable {
  private final Map<ScalarFuncSig, ScalarFunction> functions = new EnumMap<>(ScalarFuncSig.class);

  public void add(ScalarFuncSig signature, ScalarFunction function) {
    if (functions.put(signature, function) != null) {
      throw new IllegalStateException("two implementations of " + signature);
    }
  }

  /// Compiles a call, or throws [RequestException] with the name of a missing function.
  public Expression compile(Call call) {
    var function = functions.get(call.signature());
    if (function == null) {
      throw RequestException.unsupported("function " + call.signature());
    }
    return function.compile(call);
  }

  public Set<ScalarFuncSig> signatures() {
    return Set.copyOf(functions.keySet());
  }
}
