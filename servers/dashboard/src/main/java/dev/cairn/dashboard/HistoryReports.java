package dev.cairn.pd.api.grpc;

import dev.cairn.net.placement.RequestTotals;
import dev.cairn.pd.history.Flow;
import dev.cairn.pd.history.HistoryRecorder;
import java.time.Duration;
import java.util.HashMap;
import kvproto.pdpb.RegionHeartbeatRequest;
import kvproto.pdpb.StoreStats;

/// Extracts what the history needs from heartbeats.
final class HistoryReports {
  private static final int BUSIEST_MAX = 32;
  private static final Duration DEFAULT_PERIOD = Duration.ofMinutes(1);
  private static final Duration PERIOD_MAX = Duration.ofDays(1);

  private HistoryReports() {}

  /// Records the heartbeat's requests and busiest Regions. Older stores report neither.
  static void record(HistoryRecorder history, StoreStats stats) {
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

  /// The time that the heartbeat's traffic covers. Only the interval's length is used, because the
  /// store's clock may differ from PD's.
  static Duration period(RegionHeartbeatRequest heartbeat) {
    var interval = heartbeat.getInterval();
    long seconds = interval.getEndTimestamp() - interval.getStartTimestamp();
    return interval.getStartTimestamp() == 0
        ? DEFAULT_PERIOD
        : Duration.ofSeconds(Math.clamp(seconds, 1, PERIOD_MAX.toSeconds()));
  }
}
