package dev.cairn.server.rpc;

import com.google.protobuf.Descriptors.Descriptor;
import dev.cairn.server.handler.Rpc;
import dev.cairn.server.raw.RawRpcs;
import dev.cairn.server.region.RegionRpcs;
import dev.cairn.server.txn.TxnRpcs;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The requests of `tikvpb.Tikv` that have a handler. Unary and batched serving, metrics and access
/// checks all read this table. Its rows are beside their handlers, in [RawRpcs], [TxnRpcs] and
/// [RegionRpcs].
public final class RpcTable {
  /// No two rows may take the same request, because a batched command names no method.
  private static final Map<Descriptor, Rpc<?, ?, ?>> BY_REQUEST =
      Stream.of(RawRpcs.ROWS, TxnRpcs.ROWS, RegionRpcs.ROWS)
          .<Rpc<?, ?, ?>>flatMap(List::stream)
          .collect(Collectors.toUnmodifiableMap(rpc -> rpc.method().getInputType(), rpc -> rpc));

  private RpcTable() {}

  /// All rows, in no particular order.
  public static Collection<Rpc<?, ?, ?>> rows() {
    return BY_REQUEST.values();
  }

  /// The row that takes this type of request, if any.
  public static @Nullable Rpc<?, ?, ?> forRequest(Descriptor request) {
    return BY_REQUEST.get(request);
  }

  /// Creates the handlers of one store.
  public static List<Rpc.Bound<?, ?>> bind(RawRpcs raw, TxnRpcs txn, RegionRpcs regions) {
    var bound = new ArrayList<Rpc.Bound<?, ?>>();
    RawRpcs.ROWS.forEach(rpc -> bound.add(rpc.bind(raw)));
    TxnRpcs.ROWS.forEach(rpc -> bound.add(rpc.bind(txn)));
    RegionRpcs.ROWS.forEach(rpc -> bound.add(rpc.bind(regions)));
    return bound;
  }
}
