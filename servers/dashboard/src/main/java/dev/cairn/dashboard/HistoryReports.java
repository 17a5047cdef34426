package dev.cairn.dashboard;

import dev.cairn.dashboard.history.Flow;
import dev.cairn.dashboard.history.HistoryRecorder;
import dev.cairn.engine.replicated.Region;
import dev.cairn.pd.api.grpc.HeartbeatListener;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.rpc.placement.RequestTotals;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import kvproto.pdpb.RegionHeartbeatRequest;
import kvproto.pdpb.StoreStats;
import org.jspecify.annotations.Nullable;

/// Extracts what the history and the live views need from heartbeats.
record HistoryReports(HistoryRecorder history, LiveViews live) implements HeartbeatListener {
  private static final int BUSIEST_MAX = 32;
  private static final Duration DEFAULT_PERIOD = Duration.ofMinutes(1);
  private static final Duration PERIOD_MAX = Duration.ofDays(1);

  /// Records the heartbeat's requests and busiest Regions.
  @Override
  public void onStoreHeartbeat(StoreStats stats) {
    live.feeds().onStoreHeartbeat(stats);
    live.activities().onStoreHeartbeat(stats);
    var totals = RequestTotals.of(stats);
    if (totals == null) {
      return;
    }
    var busiest = new HashMap<Long, Flow>();
    for (int i = 0; i < Math.min(BUSIEST_MAX, stats.getPeerStatsCount()); i++) {
      var peer = stats.getPeerStats(i);
      busiest.put(
          peer.getRegionId(),
          Flow.of(
              peer.getReadBytes(),
              peer.getWrittenBytes(),
              peer.getReadKeys(),
              peer.getWrittenKeys()));
    }
    history.onStoreHeartbeat(stats.getStoreId(), totals, busiest);
  }

  @Override
  public void onRegionHeartbeat(
      @Nullable RegionInfo previous, RegionInfo current, RegionHeartbeatRequest heartbeat) {
    history.onRegionHeartbeat(previous, current, period(heartbeat));
  }

  @Override
  public void onSplit(List<Region> results) {
    history.onSplit(results);
  }

  /// The time that the heartbeat's traffic covers. Only the interval's length is used, because the
  /// store's clock may differ from PD's.
  private static Duration period(RegionHeartbeatRequest heartbeat) {
    var interval = heartbeat.getInterval();
    long seconds = interval.getEndTimestamp() - interval.getStartTimestamp();
    return interval.getStartTimestamp() == 0
        ? DEFAULT_PERIOD
        : Duration.ofSeconds(Math.clamp(seconds, 1, PERIOD_MAX.toSeconds()));
  }
}
