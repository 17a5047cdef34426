package dev.cairn.dashboard;

import dev.cairn.base.env.Clock;
import dev.cairn.dashboard.history.StoreSeries;
import dev.cairn.rpc.placement.RequestTotals;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import kvproto.cairnpb.ClientReport;
import kvproto.cairnpb.ShedReport;
import kvproto.cairnpb.StoreActivity;
import kvproto.pdpb.StoreStats;

/// What the stores have reported of their requests to this PD leader. Thread-safe.

final class StoreActivities {
  private static final Duration REPORT_AGE_MAX = Duration.ofSeconds(15);

  private final Clock clock;
  private final Map<Long, Reported> stores = new ConcurrentSkipListMap<>();

  /// @param time when `latest` arrived
  record Reported(String store, long time, StoreActivity latest, StoreSeries series) {}

  StoreActivities(Clock clock) {
    this.clock = clock;
  }

  void onStoreHeartbeat(StoreStats stats) {
    if (!stats.hasCairnActivity()) {
      stores.remove(stats.getStoreId());
      return;
    }
    var activity = stats.getCairnActivity();
    long now = clock.wallMillis();
    var before = stores.get(stats.getStoreId());
    var series = before == null ? new StoreSeries() : before.series;
    var totals = RequestTotals.of(stats);
    if (totals != null) {
      series.record(now, totals, activity);
    }
    stores.put(
        stats.getStoreId(),
        new Reported(Long.toUnsignedString(stats.getStoreId()), now, activity, series));
    stores.values().removeIf(store -> store.time < now - StoreSeries.RETENTION.toMillis());
  }

  /// By store id.
  List<Reported> all() {
    return List.copyOf(stores.values());
  }

  /// Empty unless the store has reported recently.
  ShedReport shedLoad(long store) {
    var reported = stores.get(store);
    return reported == null || reported.time < clock.wallMillis() - REPORT_AGE_MAX.toMillis()
        ? ShedReport.getDefaultInstance()
        : reported.latest.getShed();
  }

  /// Those that are recent, by store id.
  Map<Long, ClientReport> clientReports() {
    long oldest = clock.wallMillis() - REPORT_AGE_MAX.toMillis();
    var reports = new TreeMap<Long, ClientReport>();
    stores.forEach((id, reported) -> {
      if (reported.time >= oldest && reported.latest.hasClients()) {
        reports.put(id, reported.latest.getClients());
      }
    });
    return reports;
  }

  /// Empty if the store has sent none.
  StoreActivity latest(long store) {
    var reported = stores.get(store);
    return reported == null ? StoreActivity.getDefaultInstance() : reported.latest;
  }
}
