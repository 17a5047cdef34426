package dev.cairn.rpc.placement;

import java.util.List;
import kvproto.pdpb.StoreStats;

/// The change feeds of a store.
public record FeedTotals(long streams, long subscriptions, long scans, long lagMillis) {
  /// Begins the ids of the service safe points by which `cairn replicate` holds GC.
  public static final String REPLICATION_PREFIX = "cairn-replicate-";

  /// The totals in a heartbeat; zero if it has none.
  public static FeedTotals of(StoreStats stats) {
    var values = stats.getCairnFeedTotalsList();
    return values.size() < 4
        ? new FeedTotals(0, 0, 0, 0)
        : new FeedTotals(values.get(0), values.get(1), values.get(2), values.get(3));
  }

  /// Adds the totals to a heartbeat.
  public void addTo(StoreStats.Builder stats) {
    stats.addAllCairnFeedTotals(List.of(streams, subscriptions, scans, lagMillis));
  }
}
