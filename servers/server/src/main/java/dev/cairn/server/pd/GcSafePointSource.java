package dev.cairn.server.pd;

import dev.cairn.engine.replicated.GcSafePoints;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.store.Store;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import kvproto.pdpb.GCState;

/// Fetches all GC safe points from PD in one call, so that the cluster-wide point never arrives
/// without the keyspaces that are exempt from it.
public record GcSafePointSource(PdClient pd) {
  private static final int NULL_KEYSPACE = -1;

  /// Fetches the safe points and advances those of `store`.
  public CompletableFuture<GcSafePoints> advance(Store store) {
    return pd.gcStates()
        .thenCompose(states -> pd.timestamp().thenApply(now -> safePoints(states, now)))
        .thenApply(store.safePoints()::advance);
  }

  /// Caps the safe point at `now`. PD accepts one in the future, which would reject every
  /// transaction until then.
  private static long cappedSafePoint(long now, GCState state) {
    return Long.compareUnsigned(state.getGcSafePoint(), now) < 0 ? state.getGcSafePoint() : now;
  }

  private static GcSafePoints safePoints(List<GCState> states, long now) {
    long clusterWide = 0;
    var keyspaces = new HashMap<Integer, Long>();
    for (var state : states) {
      int keyspace = state.getKeyspaceScope().getKeyspaceId();
      if (keyspace == NULL_KEYSPACE) {
        clusterWide = cappedSafePoint(now, state);
      } else if (state.getIsKeyspaceLevelGc()) {
        keyspaces.put(keyspace, cappedSafePoint(now, state));
      }
    }
    return new GcSafePoints(clusterWide, keyspaces);
  }
}
