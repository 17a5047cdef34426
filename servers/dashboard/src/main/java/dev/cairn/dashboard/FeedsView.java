package dev.cairn.dashboard;

import dev.cairn.rpc.placement.FeedTotals;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import kvproto.pdpb.StoreStats;
import org.jspecify.annotations.Nullable;

/// The stores' change feeds, and the standbys, which PD knows by their holds on GC. Thread-safe.
final class FeedsView implements DashboardView {
  /// As in the alerts ChangeFeedLagging and StandbyLagging.
  private static final long LAG_MILLIS_MAX = 60_000;

  private final LeaderState leader;
  private final StoreStates stores;
  private final Map<Long, FeedTotals> reports = new ConcurrentSkipListMap<>();

  record Feeds(List<FeedStore> stores, List<Standby> standbys) {}

  record FeedStore(
      String id, long streams, long subscriptions, long scans, long lagMillis, boolean lagging) {}

  record Standby(
      String id, long checkpointTime, @Nullable Long expiresAt, long lagMillis, boolean lagging) {}

  FeedsView(LeaderState leader, StoreStates stores) {
    this.leader = leader;
    this.stores = stores;
  }

  void onStoreHeartbeat(StoreStats stats) {
    var totals = FeedTotals.of(stats);
    reports.compute(stats.getStoreId(), (_, _) -> totals.streams() == 0 ? null : totals);
  }

  @Override
  public Feeds answer(ViewRequest request) {
    long now = leader.clock().wallMillis();
    reports.keySet().retainAll(stores.liveIds());
    var serving = new ArrayList<FeedStore>();
    reports.forEach((id, totals) ->
        serving.add(
            new FeedStore(
                Long.toUnsignedString(id),
                totals.streams(),
                totals.subscriptions(),
                totals.scans(),
                totals.lagMillis(),
                totals.lagMillis() > LAG_MILLIS_MAX)));
    return new Feeds(
        serving,
        leader.gc().recentStates().stream()
            .flatMap(state -> state.barriers().stream())
            .filter(barrier -> barrier.id().startsWith(FeedTotals.REPLICATION_PREFIX))
            .map(barrier -> standby(GcJson.Barrier.of(barrier, now), now))
            .toList());
  }

  private static Standby standby(GcJson.Barrier hold, long now) {
    long lag = Math.max(0, now - hold.time());
    return new Standby(
        hold.name().substring(FeedTotals.REPLICATION_PREFIX.length()),
        hold.time(),
        hold.expiresAt(),
        lag,
        lag > LAG_MILLIS_MAX);
  }
}
