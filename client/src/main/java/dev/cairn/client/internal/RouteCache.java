package dev.cairn.client.internal;

import com.google.protobuf.ByteString;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.net.placement.PdClient;
import dev.cairn.net.placement.StoreLookup;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.concurrent.CompletableFuture;
import kvproto.metapb.Peer;
import org.jspecify.annotations.Nullable;

/// The Region cache: maps keys to Region leaders until a store rejects a route. Thread-safe.
///
/// At most one PD lookup runs at a time, so that the many callers of a failed leader do not flood
/// PD. A lookup also fetches the following Regions.
public final class RouteCache {
  private static final int PREFETCH_REGIONS = 16;

  private final PdClient pd;
  private final RouteIndex routes = new RouteIndex();
  private @Nullable CompletableFuture<RegionRoute> pending;

  RouteCache(PdClient pd) {
    this.pd = pd;
  }

  /// The cached route for `key`, or null.
  public @Nullable RegionRoute cached(ByteString key) {
    return routes.find(key);
  }

  /// The route for `key`. Fails with [CairnException] if PD knows no leader.
  public CompletableFuture<RegionRoute> locate(ByteString key) {
    var hit = cached(key);
    if (hit != null) {
      return CompletableFuture.completedFuture(hit);
    }
    synchronized (this) {
      var running = pending;
      if (running != null && !running.isDone()) {
        return running.thenCompose(_ -> locate(key));
      }
      var lookup = loadFromPd(key);
      pending = lookup;
      return lookup;
    }
  }

  /// Drops a stale route. If `leaderHint` names the new leader, a route to it is cached once its
  /// store's address is known.
  public void invalidate(RegionRoute stale, @Nullable Peer leaderHint) {
    if (routes.remove(stale) && leaderHint != null && leaderHint.getStoreId() != 0) {
      synchronized (this) {
        if (pending == null || pending.isDone()) {
          pending =
              address(leaderHint.getStoreId())
                  .thenApply(address -> cache(RegionRoute.of(stale.region(), leaderHint, address)));
        }
      }
    }
  }

  private CompletableFuture<RegionRoute> loadFromPd(ByteString key) {
    return pd.scanRegions(key, ByteString.EMPTY, PREFETCH_REGIONS)
        .thenCompose(found -> {
          var addresses = new HashMap<Long, CompletableFuture<String>>();
          var loaded = new ArrayList<CompletableFuture<RegionRoute>>();
          for (var region : found) {
            var leader = region.getLeader();
            if (leader.getStoreId() != 0) {
              loaded.add(
                  addresses
                      .computeIfAbsent(leader.getStoreId(), this::address)
                      .thenApply(at -> cache(RegionRoute.of(region.getRegion(), leader, at))));
            }
          }
          return CompletableFuture.allOf(loaded.toArray(CompletableFuture<?>[]::new));
        })
        .thenApply(_ -> requireCached(key));
  }

  private RegionRoute requireCached(ByteString key) {
    var route = routes.find(key);
    if (route == null) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED, "PD has no leader for the key's Region yet");
    }
    return route;
  }

  private RegionRoute cache(RegionRoute route) {
    routes.put(route);
    return route;
  }

  private CompletableFuture<String> address(long store) {
    return pd.store(store)
        .thenApply(found ->
            switch (found) {
              case StoreLookup.Found(var known) -> known.getAddress();
              case StoreLookup.Tombstone _ -> throw storeNotFound(store, "was removed");
              case StoreLookup.NotFound _ ->
                  throw storeNotFound(store, "is not registered with PD");
            });
  }

  private static CairnException storeNotFound(long store, String reason) {
    return new CairnException(ErrorCode.REQUEST_FAILED, "store " + store + " " + reason);
  }
}
