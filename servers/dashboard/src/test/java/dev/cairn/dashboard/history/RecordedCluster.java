package dev.cairn.dashboard.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.testing.ManualClock;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.StoreLoad;
import dev.cairn.pd.cluster.StoreMeta;
import dev.cairn.pd.cluster.StoreSettings;
import dev.cairn.pd.cluster.StoreStats;
import dev.cairn.pd.config.HealthConfig;
import dev.cairn.pd.config.ReplicationConfig;
import dev.cairn.pd.config.ScheduleConfig;
import dev.cairn.pd.metadata.kv.IdAllocator;
import dev.cairn.pd.metadata.kv.MapMetaStore;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.schedule.driver.RegionHeartbeatResult;
import dev.cairn.rpc.placement.RequestTotals;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/// A driver and a history recorder with stores 1 to 3. The test sends the Region heartbeats.
public final class RecordedCluster {
  private static final Set<Long> STORES = Set.of(1L, 2L, 3L);

  public final ManualClock clock = new ManualClock();
  public final Set<Long> alive = new TreeSet<>(STORES);
  public History history = new History();
  public PlacementDriver driver;
  HistoryRecorder recorder;
  private final MapMetaStore meta = new MapMetaStore();
  private long seconds;

  public RecordedCluster() {
    driver = newDriver();
    driver.bootstrap(
        store(1, 1),
        new Region(10, KeyRange.ALL, new Epoch(1, 1), List.of(peer(10, 1))),
        StoreSettings.UNKNOWN);
    STORES.forEach(id -> driver.putStore(store(id, 1), StoreSettings.UNKNOWN));
    recorder = new HistoryRecorder(history, driver, clock, "pd-1");
  }

  private PlacementDriver newDriver() {
    return new PlacementDriver(
        meta, clock, new IdAllocator(meta), ScheduleConfig.DEFAULT, ReplicationConfig.DEFAULT);
  }

  static StoreMeta store(long id, long startTimestamp) {
    return new StoreMeta(
        id,
        "h" + id + ":20160",
        new StoreMeta.Endpoints("", ""),
        new StoreMeta.Build("8.5.0", "", ""),
        List.of(),
        startTimestamp,
        StoreMeta.State.UP,
        false,
        0);
  }

  private static Peer peer(long region, long store) {
    return new Peer(region * 10 + store, store, Peer.Role.VOTER);
  }

  public static KeyRange range(String start, String end) {
    return new KeyRange(Key.of(start), Key.of(end));
  }

  public static Region region(long id, KeyRange range, long version) {
    return new Region(
        id, range, new Epoch(version, version), List.of(peer(id, 1), peer(id, 2), peer(id, 3)));
  }

  /// Totals with all requests in one latency bucket, and ten bytes for each read.
  static RequestTotals totals(long uptimeMillis, long reads, int bucket) {
    var none = Collections.nCopies(RequestTotals.BUCKETS, 0L);
    var counts = new ArrayList<>(none);
    counts.set(bucket, reads);
    return new RequestTotals(uptimeMillis, 10 * reads, 0, counts, none);
  }

  /// A heartbeat without traffic.
  public void lead(Region region, long store, long term) {
    report(region, store, term, 0);
  }

  /// A heartbeat from store 1 with the bytes written in the last minute.
  public void write(Region region, long bytes) {
    report(region, 1, 6, bytes);
  }

  private void report(Region region, long store, long term, long bytes) {
    var traffic = new RegionInfo.Traffic(bytes, 0, 0, 0, 1, 1);
    var leader = Objects.requireNonNull(region.peerOn(store));
    var info = new RegionInfo(region, leader, term, List.of(), List.of(), traffic);
    var previous = driver.region(region.id());
    assertThat(driver.regionHeartbeat(info)).isInstanceOf(RegionHeartbeatResult.Accepted.class);
    recorder.onRegionHeartbeat(previous, info, Duration.ofMinutes(1));
  }

  /// Advances time, with heartbeats from the live stores every second and health checks every five.
  public void run(int count) {
    for (int i = 0; i < count; i++) {
      clock.advance(Duration.ofSeconds(1));
      alive.forEach(store -> driver.storeHeartbeat(store, StoreStats.NONE, null));
      if (++seconds % 5 == 0) {
        driver.recordHealthCheck(driver.healthCheckTargets().keySet(), alive, HealthConfig.DEFAULT);
      }
      recorder.tick();
    }
  }

  /// The last heartbeat of a store that shuts down.
  void shutDown(long store) {
    alive.remove(store);
    driver.storeHeartbeat(
        store,
        new StoreStats(
            0,
            0,
            0,
            0,
            1,
            StoreStats.NONE.snapshots(),
            false,
            0,
            true,
            StoreLoad.UNKNOWN,
            Set.of()),
        null);
  }

  /// A store heartbeat from store 1 that names one busy Region.
  void reportBusy(long region, long bytes) {
    recorder.onStoreHeartbeat(
        1, totals(seconds * 1000, 0, 0), Map.of(region, Flow.of(0, bytes, 0, 0)));
  }

  /// Replaces the PD leader by a member that has copied its history.
  void failOver() {
    driver.save();
    var leader = new HistoryCopier(history, 1);
    history = new History();
    var follower = new HistoryCopier(history, 2);
    boolean hasMore = true;
    while (hasMore) {
      hasMore = follower.apply(leader.pageAfter(follower.cursor()));
    }
    clock.advance(Duration.ofMillis(1));
    driver = newDriver();
    recorder = new HistoryRecorder(history, driver, clock, "pd-2");
  }

  EventList events() {
    return EventList.of(history, clock.wallMillis(), Duration.ofHours(1));
  }

  HeatMap heatMap(int minutes) {
    return HeatMap.of(history, driver, clock.wallMillis(), Duration.ofMinutes(minutes));
  }
}
