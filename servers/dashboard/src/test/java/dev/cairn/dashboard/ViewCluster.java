package dev.cairn.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.QueryParams;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.base.testing.ManualClock;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.Region;
import dev.cairn.net.pdapi.BackupScheduleResponse;
import dev.cairn.net.pdapi.PdJson;
import dev.cairn.pd.api.grpc.PeerLogReader;
import dev.cairn.pd.cluster.PutStoreResult;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.StoreLoad;
import dev.cairn.pd.cluster.StoreMeta;
import dev.cairn.pd.cluster.StoreSettings;
import dev.cairn.pd.cluster.StoreStats;
import dev.cairn.pd.config.HealthConfig;
import dev.cairn.pd.config.ReplicationConfig;
import dev.cairn.pd.config.ScheduleConfig;
import dev.cairn.pd.feature.backup.LogBackupTasks;
import dev.cairn.pd.metadata.kv.IdAllocator;
import dev.cairn.pd.metadata.kv.MapMetaStore;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.member.Member;
import dev.cairn.pd.metadata.member.Membership;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.schedule.driver.RegionHeartbeatResult;
import dev.cairn.pd.service.keyspace.KeyspaceManager;
import dev.cairn.pd.service.safepoint.GcStateManager;
import dev.cairn.pd.service.safepoint.MapGcEtcd;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import kvproto.cairnpb.FenceSet;
import kvproto.cairnpb.JobRecord;
import kvproto.cairnpb.ShedReport;
import kvproto.mvccpb.KeyValue;

/// The views of a PD leader whose stores and Regions the test reports. Starts with stores 1 to 4
/// and Region 10, which covers all keys and is led by store 1, with followers on 2 and 3.
final class ViewCluster {
  static final long CAPACITY = 1000;
  static final NodeReadiness READY = new NodeReadiness(true, null, 1L, List.of(), 0);

  final ManualClock clock = new ManualClock();
  final Set<Long> silentStores = new HashSet<>();
  final Map<Long, StoreStats> stats = new HashMap<>();

  /// By status address, such as `store1:20180` or `pd:2379`; other nodes are ready.
  final Map<String, NodeReadiness> readiness = new HashMap<>();

  /// By store address, such as `store1:20160`; other stores do not answer.
  final Map<String, PeerLogReader.Position> positions = new HashMap<>();

  final List<KeyValue> jobs = new ArrayList<>();

  /// As PD's route gives it.
  ObjectNode backupSchedule = PdJson.MAPPER.valueToTree(BackupScheduleResponse.Summary.NONE);

  final List<JobRecord> scheduledRuns = new ArrayList<>();
  FenceSet fences = FenceSet.getDefaultInstance();
  ShedReport shedByPd = ShedReport.getDefaultInstance();

  /// Delivers the nodes' answers.
  Executor readinessExecutor = Runnable::run;

  PlacementDriver driver;
  GcStateManager gc;
  LogBackupTasks logTasks;
  LiveViews views;

  private final MapMetaStore meta = new MapMetaStore();
  private long version = 1;

  ViewCluster() {
    var self = new Member(1, "pd", List.of(), List.of("http://pd:2379"), 0);
    meta.apply(new MetaBatch().put(MetaKeys.member(self.id()), self.encode()));
    becomeLeader();
    driver.bootstrap(
        store(1, "store1:20160", "store1:20180"),
        new Region(10, KeyRange.ALL, new Epoch(1, 1), voters(10, 1)),
        StoreSettings.UNKNOWN);
    LongStream.rangeClosed(2, 4).forEach(this::join);
    pass(Duration.ZERO);
    report(10, "", "", 1, 2, 3);
  }

  /// Starts a new term, which knows only what was saved.
  void failOver() {
    driver.save();
    becomeLeader();
  }

  private void becomeLeader() {
    driver =
        new PlacementDriver(
            meta, clock, new IdAllocator(meta), ScheduleConfig.DEFAULT, ReplicationConfig.DEFAULT);
    gc =
        new GcStateManager(
            meta,
            clock,
            new KeyspaceManager(meta, clock),
            () -> FormatLevel.SUPPORTED,
            new MapGcEtcd());
    logTasks = new LogBackupTasks(meta, clock, gc, this::timestamp);
    PeerLogReader logs =
        (address, _) ->
            positions.containsKey(address)
                ? CompletableFuture.completedFuture(positions.get(address))
                : new CompletableFuture<>();
    views =
        LiveViews.of(
            new LeaderState(
                clock,
                driver,
                HealthConfig.DEFAULT,
                _ -> true,
                new Keyspaces(driver, gc.keyspaces()),
                gc,
                logTasks,
                logs,
                _ -> jobs,
                () -> fences,
                () -> backupSchedule,
                () -> scheduledRuns,
                () -> shedByPd),
            new Membership(meta, 1, () -> 1),
            "http",
            address ->
                CompletableFuture.supplyAsync(
                    () -> readiness.getOrDefault(address, READY), readinessExecutor));
  }

  /// Has all stores report API V2, and creates the keyspace `shop` with the id 1.
  void useApiV2() {
    for (var store : driver.stores()) {
      driver.withCluster(raft -> {
        raft.rawFormats().report(store.id(), RawFormat.V2);
        return true;
      });
    }
    driver.tick();
    assertThat(driver.isApiV2()).isTrue();
    gc.keyspaces().create("shop", Map.of());
  }

  void join(long id) {
    assertThat(
            driver.putStore(
                store(id, "store" + id + ":20160", "store" + id + ":20180"), StoreSettings.UNKNOWN))
        .isInstanceOf(PutStoreResult.Accepted.class);
  }

  static StoreMeta store(long id, String address, String statusAddress) {
    return new StoreMeta(
        id,
        address,
        new StoreMeta.Endpoints("", statusAddress),
        new StoreMeta.Build("8.5.0", "", ""),
        List.of(),
        0,
        StoreMeta.State.UP,
        false,
        0);
  }

  static StoreStats disk(long available, long slowScore) {
    return new StoreStats(
        CAPACITY,
        available,
        100,
        0,
        0,
        StoreStats.NONE.snapshots(),
        false,
        slowScore,
        false,
        StoreLoad.UNKNOWN,
        Set.of());
  }

  /// Lets time pass, after which the stores that are not silent send a heartbeat.
  void pass(Duration time) {
    clock.advance(time);
    for (var store : driver.stores()) {
      if (!silentStores.contains(store.id())) {
        driver.storeHeartbeat(store.id(), stats.getOrDefault(store.id(), disk(800, 1)), null);
      }
    }
    gc.tick();
  }

  /// Stops these stores for longer than their lease.
  void kill(long... stores) {
    LongStream.of(stores).forEach(silentStores::add);
    pass(Duration.ofSeconds(11));
  }

  static List<Peer> voters(long region, long... stores) {
    return LongStream.of(stores)
        .mapToObj(store -> new Peer(region * 1000 + store, store, Peer.Role.VOTER))
        .toList();
  }

  /// Reports a Region with voters on these stores, of which the first leads.
  void report(long id, String start, String end, long... stores) {
    report(id, new KeyRange(Key.of(start), Key.of(end)), voters(id, stores), List.of(), List.of());
  }

  void report(
      long id,
      KeyRange range,
      List<Peer> peers,
      List<Peer> pending,
      List<RegionInfo.DownPeer> down) {
    version++;
    var region = new Region(id, range, new Epoch(version, version), peers);
    var info =
        new RegionInfo(
            region,
            peers.getFirst(),
            6,
            pending,
            down,
            new RegionInfo.Traffic(0, 0, 0, 0, 96 << 20, 1_000_000));
    assertThat(driver.regionHeartbeat(info)).isInstanceOf(RegionHeartbeatResult.Accepted.class);
  }

  long timestamp() {
    return Timestamps.ofMillis(clock.wallMillis());
  }

  static ViewRequest request(String query) {
    return new ViewRequest(QueryParams.fromQueryString(query), false);
  }

  static ViewRequest redacted(String query) {
    return new ViewRequest(QueryParams.fromQueryString(query), true);
  }

  OverviewView.Overview overview() {
    return views.overview().answer(request(""));
  }

  /// The verdict followed by the texts of its reasons.
  List<String> verdict() {
    var overview = overview();
    return Stream.concat(
            Stream.of(overview.verdict()), overview.reasons().stream().map(Verdict.Reason::text))
        .toList();
  }

  RegionsView.Page regions(String query) {
    return views.regions().answer(request(query));
  }
}
