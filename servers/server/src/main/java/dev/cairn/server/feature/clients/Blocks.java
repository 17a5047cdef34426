package dev.cairn.server.feature.clients;

import com.google.protobuf.Message;
import dev.cairn.server.handler.Cost;
import dev.cairn.server.handler.KeyScope;
import dev.cairn.server.handler.Rpc;
import java.util.ArrayList;
import java.util.Map;
import java.util.Set;
import kvproto.kvrpcpb.TxnHeartBeatRequest;
import org.jspecify.annotations.Nullable;

/// What administrators have stopped.
///
/// @param clients the names of the blocked clients
/// @param keyspaces the keyspaces that are not enabled, by id, each as in `'shop' is disabled`
record Blocks(Set<String> clients, Map<Integer, String> keyspaces) {
  /// They neither show nor change values. PD's GC scans locks, and may have a blocked client's
  /// name.
  private static final Set<String> PASSING =
      Set.of(
          "KvScanLock",
          "BroadcastTxnStatus",
          "GetLockWaitInfo",
          "GetStoreSafeTS",
          "GetHealthFeedback");

  Blocks {
    clients = Set.copyOf(clients);
    keyspaces = Map.copyOf(keyspaces);
  }

  boolean isEmpty() {
    return clients.isEmpty() && keyspaces.isEmpty();
  }

  /// Whether no block stops this request. Transactions can still end, but their locks expire
  /// without heartbeats.
  static boolean passes(Rpc<?, ?, ?> rpc, Message request) {
    return PASSING.contains(rpc.method().getName())
        || (rpc.weightOf(request) == Cost.Weight.SETTLES_LOCKS
            && !(request instanceof TxnHeartBeatRequest));
  }

  /// Why the client is refused, or null.
  @Nullable String ofClient(String client) {
    return clients.contains(client)
        ? "an administrator has blocked the client '%s'".formatted(client)
        : null;
  }

  /// Why a keyspace is refused, or null.
  @Nullable String ofKeyspace(int id) {
    var state = keyspaces.get(id);
    return state == null ? null : "the keyspace " + state;
  }

  /// Why one of the keyspaces of a request's keys is refused, or null.
  @Nullable String ofKeys(Rpc<?, ?, ?> rpc, Message request) {
    var refused = new ArrayList<Integer>();
    var _ =
        rpc.isWithin(new KeyScope(id -> !keyspaces.containsKey(id) || refused.add(id)), request);
    return refused.isEmpty() ? null : ofKeyspace(refused.getFirst());
  }
}
