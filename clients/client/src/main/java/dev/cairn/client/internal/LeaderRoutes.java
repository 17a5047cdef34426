package dev.cairn.client.internal;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.internal.transport.StoreDirectory;
import dev.cairn.client.routing.RegionLocation;
import dev.cairn.client.routing.Router;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import kvproto.metapb.Peer;
import org.jspecify.annotations.Nullable;

/// Adds store addresses to the Regions of the [Router], for callers that send their own RPCs. Keys
/// are stored keys. Thread-safe; no method blocks.

public final class LeaderRoutes {
  private final Router router;
  private final RegionLoader loader;
  private final StoreDirectory stores;
  private final Duration timeout;

  LeaderRoutes(Router router, RegionLoader loader, StoreDirectory stores, Duration timeout) {
    this.router = router;
    this.loader = loader;
    this.stores = stores;
    this.timeout = timeout;
  }

  /// The cached route for `key`, or null.
  public @Nullable RegionRoute cached(ByteString key) {
    var location = router.cached(Key.of(key.toByteArray()));
    var address =
        location == null || !location.hasLeader()
            ? null
            : stores.cachedAddress(location.leader().getStoreId());
    return location == null || address == null
        ? null
        : RegionRoute.of(location.region(), location.leader(), address);
  }

  /// The route for `key`. Fails with [CairnException] if PD knows no leader.
  public CompletableFuture<RegionRoute> locate(ByteString key) {
    var stored = Key.of(key.toByteArray());
    var location = router.cached(stored);
    return location != null && location.hasLeader()
        ? route(location)
        : loader
            .load(stored, timeout)
            .thenCompose(found ->
                route(found.filter(RegionLocation::hasLeader).orElseThrow(LeaderRoutes::noLeader)));
  }

  private static CairnException noLeader() {
    return new CairnException(
        ErrorCode.REQUEST_FAILED, "PD has no leader for the key's Region yet");
  }

  private CompletableFuture<RegionRoute> route(RegionLocation location) {
    return stores
        .address(location.leader().getStoreId())
        .whenComplete((address, failure) -> {
          if (failure != null) {
            router.invalidate(location);
          }
        })
        .thenApply(address -> RegionRoute.of(location.region(), location.leader(), address));
  }

  /// Drops a stale route, or switches it to `leaderHint` if that names the new leader.
  public void invalidate(RegionRoute stale, @Nullable Peer leaderHint) {
    var location = RegionLocation.of(stale.region(), stale.leader());
    if (leaderHint != null && leaderHint.getStoreId() != 0) {
      router.updateLeader(location, leaderHint);
    } else {
      router.invalidate(location);
      stores.onWrongAddress(stale.leader().getStoreId());
    }
  }
}
