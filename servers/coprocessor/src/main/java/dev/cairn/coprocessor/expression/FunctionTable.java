package dev.cairn.coprocessor.expression;

import dev.cairn.coprocessor.context.RequestException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import kvproto.tipb.ScalarFuncSig;

/// Maps signatures to their implementations. Filled once, then read by any thread.
public final class FunctionTable {
  private final Map<ScalarFuncSig, Entry> entries = new EnumMap<>(ScalarFuncSig.class);

  /// @param name the function's name in TiDB's `expr_pushdown_blacklist`, such as `plus`
  public record Entry(String name, ScalarFuncSig signature, ScalarFunction function) {}

  public void add(String name, ScalarFuncSig signature, ScalarFunction function) {
    if (entries.put(signature, new Entry(name, signature, function)) != null) {
      throw new IllegalStateException("two implementations of " + signature);
    }
  }

  /// Compiles a call, or throws [RequestException] with the name of a missing function.
  public Expression compile(Call call) {
    var entry = entries.get(call.signature());
    if (entry == null) {
      throw RequestException.unsupported("function " + call.signature());
    }
    return entry.function.compile(call);
  }

  public List<Entry> entries() {
    return List.copyOf(entries.values());
  }
}
