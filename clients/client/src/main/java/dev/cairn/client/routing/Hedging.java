package dev.cairn.client.routing;

import dev.cairn.base.env.BriefLock;
import java.time.Duration;
import kvproto.kvrpcpb.Context;
import kvproto.metapb.Peer;
import org.jspecify.annotations.Nullable;

/// Decides whether a slow replica read is also sent to a second replica. A budget bounds these
/// hedged reads, so that they cannot double the load of a cluster that is slow everywhere.
/// Thread-safe.
public final class Hedging {
  /// How long a read waits for its first replica, besides two round trips.
  public static final Duration DELAY = Duration.ofMillis(80);

  private static final int READS_PER_HEDGE = 10;
  private static final int SAVED_HEDGES_MAX = 100;
  private static final int CREDITS_MAX = READS_PER_HEDGE * SAVED_HEDGES_MAX;

  private final BriefLock lock = new BriefLock();
  private final RegionCache cache;
  private final PeerChooser chooser;
  private final StoreAvailability stores;
  private int credits = CREDITS_MAX;

  Hedging(RegionCache cache, PeerChooser chooser, StoreAvailability stores) {
    this.cache = cache;
    this.chooser = chooser;
    this.stores = stores;
  }

  /// Whether any replica may serve the request with this context.
  public static boolean isReplicaRead(Context context) {
    return context.getReplicaRead() || context.getStaleRead();
  }

  /// Adds a replica read to the budget, and returns how long it waits before [#secondReplica].
  public Duration onRead(long store) {
    return lock.call(() -> {
      credits = Math.min(CREDITS_MAX, credits + 1);
      return DELAY.plusNanos(2 * stores.roundTrip(store).toNanos());
    });
  }

  /// The peer that also gets the read; null if there is none, or the budget is used up.
  public @Nullable Peer secondReplica(Context first) {
    var location = cache.findById(first.getRegionId());
    long store = first.getPeer().getStoreId();
    return location == null || chooser.responsiveOthers(location, store).isEmpty() || !trySpend()
        ? null
        : chooser.nearest(location, store, false);
  }

  private boolean trySpend() {
    return lock.call(() -> {
      if (credits < READS_PER_HEDGE) {
        return false;
      }
      credits -= READS_PER_HEDGE;
      return true;
    });
  }
}
