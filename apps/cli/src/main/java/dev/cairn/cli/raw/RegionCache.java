package dev.cairn.cli.raw;

import com.google.protobuf.ByteString;
import dev.cairn.client.internal.LeaderRoutes;
import java.util.concurrent.CompletableFuture;
import kvproto.metapb.Peer;
import org.jspecify.annotations.Nullable;

/// Caches the locations of Regions. Thread-safe.
///
/// @deprecated Kept for programs written against earlier releases. Forwards to [LeaderRoutes].
@Deprecated
public final class RegionCache {
  private final LeaderRoutes routes;

  RegionCache(LeaderRoutes routes) {
    this.routes = routes;
  }

  /// The cached location of `key`, or null.
  public @Nullable Location cached(ByteString key) {
    var route = routes.cached(key);
    return route == null ? null : Location.of(route);
  }

  /// The location of `key`, from the cache or from PD.
  public CompletableFuture<Location> locate(ByteString key) {
    return routes.locate(key).thenApply(Location::of);
  }

  /// Drops a stale location, and switches to `leaderHint` if there is one.
  public void refused(Location stale, @Nullable Peer leaderHint) {
    routes.invalidate(stale.toRoute(), leaderHint);
  }
}
