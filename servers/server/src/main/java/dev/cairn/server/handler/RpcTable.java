package dev.cairn.server.handler;

import com.google.protobuf.Descriptors.Descriptor;
import java.util.Collection;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The requests of `tikvpb.Tikv` that a store has a handler for. The rows are declared beside their
/// handlers. Immutable.
public final class RpcTable {
  private final Map<Descriptor, Rpc<?, ?, ?>> byRequest;

  /// No two rows may take the same request, because a batched command names no method.
  public RpcTable(Collection<? extends Rpc<?, ?, ?>> rows) {
    byRequest =
        rows.stream()
            .collect(Collectors.toUnmodifiableMap(rpc -> rpc.method().getInputType(), rpc -> rpc));
  }

  /// All rows, in no particular order.
  public Collection<Rpc<?, ?, ?>> rows() {
    return byRequest.values();
  }

  /// The row that takes this type of request, if any.
  public @Nullable Rpc<?, ?, ?> forRequest(Descriptor request) {
    return byRequest.get(request);
  }
}
