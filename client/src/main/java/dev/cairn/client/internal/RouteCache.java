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
  private static final int AT_ONCE = 16;

  private final PdClient pd;
  private final RouteIndex locations = new RouteIndex();
  private @Nullable CompletableFuture<RegionRoute> pending;

  RouteCache(PdClient pd) {
    this.pd = pd;
  }

  /// The cached route for `key`, or null.
  public @Nullable RegionRoute cached(ByteString key) {
    return locations.find(key);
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
      var asked = ask(key);
      pending = asked;
      return asked;
    }
  }

  /// Drops a stale route. If `hint` names the new leader, a route to it is cached once its store's
  /// address is known.
  public void invalidate(RegionRoute wrong, @Nullable Peer hint) {
    if (locations.remove(wrong) && hint != null && hint.getStoreId() != 0) {
      synchronized (this) {
        if (pending == null || pending.isDone()) {
          pending =
              address(hint.getStoreId())
                  .thenApply(address -> keep(RegionRoute.of(wrong.region(), hint, address)));
        }
      }
    }
  }

  private CompletableFuture<RegionRoute> ask(ByteString key) {
    return pd.scanRegions(key, ByteString.EMPTY, AT_ONCE)
        .thenCompose(found -> {
          var addresses = new HashMap<Long, CompletableFuture<String>>();
          var kept = new ArrayList<CompletableFuture<RegionRoute>>();
          for (var region : found) {
            var leader = region.getLeader();
            if (leader.getStoreId() != 0) {
              kept.add(
                  addresses
                      .computeIfAbsent(leader.getStoreId(), this::address)
                      .thenApply(at -> keep(RegionRoute.of(region.getRegion(), leader, at))));
            }
          }
          return CompletableFuture.allOf(kept.toArray(CompletableFuture<?>[]::new));
        })
        .thenApply(_ -> known(key));
  }

  private RegionRoute known(ByteString key) {
    var location = locations.find(key);
    if (location == null) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED, "PD has no leader for the key's Region yet");
    }
    return location;
  }

  private RegionRoute keep(RegionRoute location) {
    locations.keep(location);
    return location;
  }

  private CompletableFuture<String> address(long store) {
    return pd.store(store)
        .thenApply(found ->
            switch (found) {
              case StoreLookup.Found(var known) -> known.getAddress();
              case StoreLookup.Tombstone _ -> throw gone(store, "was removed");
              case StoreLookup.NotFound _ -> throw gone(store, "is not registered with PD");
            });
  }

  private static CairnException gone(long store, String why) {
    return new CairnException(ErrorCode.REQUEST_FAILED, "store " + store + " " + why);
  }
}
