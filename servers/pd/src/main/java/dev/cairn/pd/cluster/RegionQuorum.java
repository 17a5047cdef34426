package dev.cairn.pd.cluster;

import dev.cairn.engine.replicated.Peer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// Determines which peers of a Region are live and whether they form a quorum.
public final class RegionQuorum {
  private RegionQuorum() {}

  /// Whether the peer's store is live and the leader reports the peer neither down nor pending.
  ///
  /// @param stores looks up a store by id; returns null if it is unknown
  public static boolean isLive(
      RegionInfo region, Peer peer, LongFunction<@Nullable StoreInfo> stores) {
    var store = stores.apply(peer.store());
    return store != null && store.isLive() && !region.isDown(peer) && !region.isPending(peer);
  }

  /// Counts the live voters, excluding any on the store `except` (0 excludes none).
  public static int liveVoters(
      RegionInfo region, long except, LongFunction<@Nullable StoreInfo> stores) {
    int live = 0;
    for (Peer peer : region.voters()) {
      if (peer.store() != except && isLive(region, peer, stores)) {
        live++;
      }
    }
    return live;
  }

  /// Whether `live` is a majority of `voters`.
  public static boolean isMajority(int live, int voters) {
    return voters > 0 && live >= voters / 2 + 1;
  }
}
