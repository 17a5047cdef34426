package dev.cairn.pd.schedule.driver;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Clock;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.Region;
import dev.cairn.pd.cluster.BootstrapOutcome;
import dev.cairn.pd.cluster.Buckets;
import dev.cairn.pd.cluster.PutStoreResult;
import dev.cairn.pd.cluster.RaftCluster;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.RegionUpdate;
import dev.cairn.pd.cluster.RegionsInfo;
import dev.cairn.pd.cluster.StoreChangeResult;
import dev.cairn.pd.cluster.StoreEvent;
import dev.cairn.pd.cluster.StoreHeartbeatResult;
import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.cluster.StoreMeta;
import dev.cairn.pd.cluster.StoreSettings;
import dev.cairn.pd.cluster.StoreStats;
import dev.cairn.pd.config.HealthConfig;
import dev.cairn.pd.config.ReplicationConfig;
import dev.cairn.pd.config.ScheduleConfig;
import dev.cairn.pd.health.StoreHealthStatus;
import dev.cairn.pd.metadata.kv.IdAllocator;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaStore;
import dev.cairn.pd.schedule.operator.OperatorStatus;
import dev.cairn.pd.schedule.operator.ScheduleCommand;
import dev.cairn.pd.schedule.operator.SplitPolicy;
import dev.cairn.pd.schedule.scheduler.SchedulerType;
import dev.cairn.pd.schedule.unsaferecovery.StoreRecoveryPlan;
import dev.cairn.pd.schedule.unsaferecovery.SurvivingPeerReport;
import dev.cairn.pd.schedule.unsaferecovery.UnsafeRecoveryController;
import dev.cairn.pd.schedule.unsaferecovery.UnsafeRecoveryProgress;
import dev.cairn.rpc.placement.RequestTotals;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The thread-safe entry to the cluster's state and its scheduling: one lock guards [RaftCluster],
/// [SchedulingCoordinator] and unsafe recovery. No I/O is awaited under it; calls that must be
/// durable wait after releasing it.
///
/// A Region is checked on each of its heartbeats and by the patrol in [#tick].
public final class PlacementDriver {
  private static final int REGIONS_PER_CHUNK = 1024;

  private final AsyncMetaStore asyncMeta;
  private final RaftCluster cluster;
  private final SchedulingCoordinator coordinator;
  private final RegionSplits splits;
  private final RegionLiveness liveness;
  private final UnsafeRecoveryController unsafeRecovery;
  private final Map<Long, Long> minResolvedTsByStore = new TreeMap<>();
  private volatile Map<Long, StoreRecoveryPlan> recoveryPlans = Map.of();

  /// Loads the cluster from `meta`. Persisted online changes take precedence over `schedule` and
  /// `replication`.
  public PlacementDriver(
      MetaStore meta,
      Clock clock,
      IdAllocator ids,
      ScheduleConfig schedule,
      ReplicationConfig replication) {
    this.asyncMeta = new AsyncMetaStore(meta);
    this.cluster =
        new RaftCluster(
            asyncMeta, clock, ids, replication.maxReplicas(), schedule.maxStoreDownTime());

    this.unsafeRecovery = new UnsafeRecoveryController(asyncMeta, clock, ids, cluster);
    this.coordinator =
        new SchedulingCoordinator(asyncMeta, clock, ids, cluster, schedule, replication);
    this.splits = new RegionSplits(cluster, ids, coordinator);
    this.liveness = new RegionLiveness(cluster);
  }

  /// Runs `work` on the scheduling state under the lock. Durable when this returns.
  public <T> T withCoordinator(Function<SchedulingCoordinator, T> work) {
    return runDurably(() -> work.apply(coordinator));
  }

  /// Runs `work` under the lock, then waits outside the lock until its changes are durable.
  private <T> T runDurably(Supplier<T> work) {
    T result;
    synchronized (this) {
      result = work.get();
    }
    asyncMeta.awaitDurable();
    return result;
  }

  /// Whether most Regions have been reported since this PD became leader. True before bootstrap.
  public synchronized boolean isPrepared() {
    return !cluster.isBootstrapped() || coordinator.isPrepared();
  }

  public synchronized boolean isBootstrapped() {
    return cluster.isBootstrapped();
  }

  /// Whether the stores are known to use API V2.
  public synchronized boolean isApiV2() {
    return cluster.rawFormats().recorded() == RawFormat.V2;
  }

  /// The bootstrap time in Unix milliseconds, or 0 before bootstrap.
  public synchronized long bootstrappedMillis() {
    return cluster.bootstrappedMillis();
  }

  /// Runs `work`, which must change nothing, on the scheduling state under the lock. Never waits
  /// for the disk.
  public synchronized <T> T inspect(Function<SchedulingCoordinator, T> work) {
    return work.apply(coordinator);
  }

  /// Bootstraps the cluster, which takes the raw format of its first store.
  public BootstrapOutcome bootstrap(StoreMeta store, Region region, StoreSettings settings) {
    return runDurably(() -> {
      var outcome = cluster.bootstrap(store, region);
      if (outcome instanceof BootstrapOutcome.Done) {
        cluster.reportSettings(store.id(), settings);
        cluster.rawFormats().update();
      }
      return outcome;
    });
  }

  /// The required number of voters per Region.
  public synchronized int maxReplicas() {
    return cluster.maxReplicas();
  }

  /// Sets the required number of voters per Region.
  public void setMaxReplicas(int count) {
    runDurably(() -> {
      cluster.setMaxReplicas(count);
      return count;
    });
  }

  /// The store with that id, or null.
  public synchronized @Nullable StoreInfo store(long id) {
    return cluster.stores().get(id);
  }

  /// See [StoreMeta#title()]. Only the id if the store is unknown.
  public String storeTitle(long id) {
    var store = store(id);
    return StoreMeta.title(id, store == null ? "" : store.meta().name());
  }

  /// Whether the store was removed and its record purged.
  public synchronized boolean isPurged(long id) {
    return cluster.stores().isPurged(id);
  }

  /// All stores including tombstones, ordered by id.
  public synchronized List<StoreInfo> stores() {
    return cluster.stores().all();
  }

  /// Registers a store or updates its metadata.
  public PutStoreResult putStore(StoreMeta store, StoreSettings settings) {
    return runDurably(() -> cluster.putStore(store, settings));
  }

  /// Notes the settings of a registered store.
  public synchronized void reportSettings(long store, StoreSettings settings) {
    cluster.reportSettings(store, settings);
  }

  /// The raw format that the store has told this PD leader, or null.
  public synchronized @Nullable RawFormat reportedFormat(long store) {
    return cluster.rawFormats().reported(store);
  }

  /// How the store's raw format differs from the cluster's, or null.
  public synchronized @Nullable String formatProblem(long store) {
    return cluster.rawFormats().problem(store);
  }

  /// The lowest gRPC message limit of the stores other than `store`, if any is known.
  public synchronized OptionalLong lowestMessageLimit(long store) {
    return cluster.messageLimits().lowestExcept(store);
  }

  /// Why the store's removal cannot finish, or null.
  public synchronized @Nullable String removalObstacle(long store) {
    return coordinator.removals().obstacle(store);
  }

  /// The addresses of the stores to health-check, by store id.
  public synchronized Map<Long, String> healthCheckTargets() {
    var out = new TreeMap<Long, String>();
    for (var store : cluster.stores().all()) {
      if (store.heartbeatSeen() && store.condition() != StoreInfo.Condition.TOMBSTONE) {
        out.put(store.id(), store.meta().address());
      }
    }
    return out;
  }

  /// Records a store's min resolved ts: no later commit in the Regions it leads is at or below it.
  public synchronized void reportMinResolvedTs(long store, long timestamp) {
    if (cluster.stores().get(store) != null) {
      minResolvedTsByStore.merge(store, timestamp, Math::max);
    }
  }

  /// The min resolved ts of each store that leads Regions; 0 if it has not reported one since this
  /// PD became leader.
  public synchronized Map<Long, Long> minResolvedTs() {
    var out = new TreeMap<Long, Long>();
    for (var store : cluster.stores().all()) {
      if (store.condition() != StoreInfo.Condition.TOMBSTONE
          && storeTotals(store.id()).leaders() > 0) {
        out.put(store.id(), minResolvedTsByStore.getOrDefault(store.id(), 0L));
      }
    }
    return out;
  }

  /// The last min resolved ts of each store that has reported one, whether or not it leads Regions.
  public synchronized Map<Long, Long> reportedMinResolvedTs() {
    var out = new TreeMap<>(minResolvedTsByStore);
    out.keySet()
        .removeIf(id -> {
          var store = cluster.stores().get(id);
          return store == null || store.condition() == StoreInfo.Condition.TOMBSTONE;
        });
    return out;
  }

  /// See [SchedulingCoordinator#recordHealthCheck].
  public synchronized void recordHealthCheck(
      Set<Long> all, Set<Long> serving, HealthConfig config) {
    coordinator.recordHealthCheck(all, serving, config);
  }

  /// Why the store is not healthy; empty if it is.
  public synchronized List<String> healthReasons(long store) {
    return coordinator.health().reasons(store);
  }

  /// The store's health according to recent checks.
  public synchronized StoreHealthStatus health(long store) {
    return coordinator.health().healthOf(store);
  }

  /// Whether the store's leaders are being evicted because it failed its health checks.
  public synchronized boolean isEvictedAsFailed(long store) {
    return coordinator.health().offlineStores().contains(store);
  }

  /// Whether the eviction scheduler of that type keeps leaders off the store.
  public synchronized boolean isEvictedBy(SchedulerType type, long store) {
    var scheduler = coordinator.schedulers().get(type.text());
    return scheduler != null && scheduler.blocksLeaderTransferIn(store);
  }

  /// The ids of up to `limit` Regions that the store leads.
  public synchronized List<Long> regionsLedBy(long store, int limit) {
    return cluster.regions().regionsLedBy(store).stream().limit(limit).toList();
  }

  /// Handles a store heartbeat.
  public synchronized StoreHeartbeatResult storeHeartbeat(
      long id, StoreStats stats, @Nullable RequestTotals requests) {
    var previous = cluster.stores().get(id);
    if (previous != null) {
      coordinator.leaderRamp().onHeartbeat(id, previous.stats(), stats, requests);
    }
    if (stats.stopping()) {
      coordinator.health().onStopping(id);
    }
    return cluster.stores().heartbeat(id, stats);
  }

  /// Marks a store Offline without checking that enough stores remain. Returns false if it is
  /// unknown or cannot make that transition.
  public boolean takeOffline(long id, boolean destroyed) {
    var event = destroyed ? StoreEvent.DESTROYED : StoreEvent.DELETED;
    return runDurably(
        () -> cluster.stores().applyEvent(id, event) instanceof StoreChangeResult.Done);
  }

  /// Runs `work` on the cluster under the lock. Durable when this returns.
  public <T> T withCluster(Function<RaftCluster, T> work) {
    return runDurably(() -> work.apply(cluster));
  }

  /// Runs `work` on the unsafe recovery controller under the lock. Durable when this returns.
  public <T> T withUnsafeRecovery(Function<UnsafeRecoveryController, T> work) {
    return runDurably(() -> work.apply(unsafeRecovery));
  }

  /// Advances unsafe recovery, if one is running. Called every second by the thread that calls
  /// [#save]; blocks on disk I/O.
  ///
  /// @param beforeSending runs before any store can get its part of the plan
  public void tickUnsafeRecovery(Consumer<UnsafeRecoveryProgress> beforeSending) {
    var step = withUnsafeRecovery(recovery -> Map.entry(recovery.step(), recovery.progress()));
    beforeSending.accept(step.getValue());
    recoveryPlans = step.getKey();
  }

  /// The store's unsafe recovery plan, or null.
  public @Nullable StoreRecoveryPlan recoveryPlan(long store) {
    return recoveryPlans.get(store);
  }

  /// Handles the peer reports that unsafe recovery requested from a store.
  public synchronized void handleStoreReport(long store, List<SurvivingPeerReport> peerReports) {
    unsafeRecovery.onStoreReport(store, peerReports);
  }

  /// The Regions that have lost their quorum, temporarily or permanently, judging by store
  /// heartbeats.
  public List<RegionInfo> regionsWithoutQuorum() {
    // Filter outside the lock, because this visits every Region.
    var unreachable = new HashMap<Long, Boolean>();
    return scan(KeyRange.ALL, 0).stream()
        .filter(info ->
            !info.region()
                .hasQuorumWithout(store -> unreachable.computeIfAbsent(store, this::isUnreachable)))
        .map(this::withCurrentLiveness)
        .toList();
  }

  private synchronized boolean isUnreachable(long store) {
    return cluster.stores().isUnreachable(store);
  }

  /// See [RegionLiveness#withCurrentLiveness].
  public synchronized RegionInfo withCurrentLiveness(RegionInfo info) {
    return liveness.withCurrentLiveness(info);
  }

  /// See [RegionLiveness#withRoutingLeader].
  public synchronized RegionInfo withRoutingLeader(RegionInfo info) {
    return liveness.withRoutingLeader(info);
  }

  /// The store's peer and leader totals.
  public synchronized RegionsInfo.StoreTotals storeTotals(long store) {
    return cluster.regions().storeTotals(store);
  }

  public synchronized int regionCount() {
    return cluster.regions().size();
  }

  /// The Region with that id, or null.
  public synchronized @Nullable RegionInfo region(long id) {
    return cluster.regions().byId(id);
  }

  /// The Region that holds `key`, or null.
  public synchronized @Nullable RegionInfo regionOf(Key key) {
    return cluster.regions().byKey(key);
  }

  /// The left neighbour of the Region that contains `key`, or null.
  public synchronized @Nullable RegionInfo regionBefore(Key key) {
    return cluster.regions().previous(key);
  }

  /// Up to `limit` Regions that overlap `range`, in key order. A limit of 0 or less means no limit.
  public synchronized List<RegionInfo> scan(KeyRange range, int limit) {
    return cluster.regions().scan(range, limit);
  }

  /// All Regions at about one moment, in key order. It reads a chunk at a time, so that heartbeats
  /// get the lock in between.
  public List<RegionInfo> allRegions() {
    var regions = new ArrayList<RegionInfo>();
    var from = Key.EMPTY;
    do {
      var chunk = scan(new KeyRange(from, Key.EMPTY), REGIONS_PER_CHUNK);
      if (chunk.isEmpty()) {
        break;
      }
      // A merge between two chunks replaces the last Regions of the earlier one.
      var start = chunk.getFirst().region().range().start();
      while (!regions.isEmpty()
          && regions.getLast().region().range().start().compareTo(start) >= 0) {
        regions.removeLast();
      }
      regions.addAll(chunk);
      from = chunk.getLast().region().range().end();
    } while (!from.isEmpty());
    return regions;
  }

  /// The status of the Region's running or most recent operator, or null.
  public synchronized @Nullable OperatorStatus operator(long regionId) {
    return coordinator.operators().status(regionId);
  }

  /// Handles a Region heartbeat.
  public synchronized RegionHeartbeatResult regionHeartbeat(RegionInfo info) {
    var error = RegionsInfo.validate(info.region());
    if (error != null) {
      return new RegionHeartbeatResult.Invalid(error);
    }
    var leader = info.leader();
    if (leader == null || info.region().peer(leader.id()) == null) {
      return new RegionHeartbeatResult.Invalid(
          "region " + info.id() + " is reported without its leader");
    }
    var store = cluster.stores().getIncludingPurged(leader.store());
    if (store == null) {
      return new RegionHeartbeatResult.UnknownStore(leader.store());
    }
    if (store.condition() == StoreInfo.Condition.TOMBSTONE
        && !hasReplica(leader.store(), info.id())) {
      return new RegionHeartbeatResult.TombstoneStore(leader.store());
    }
    cluster.observeIds(info.region());
    return switch (cluster.regions().put(info)) {
      case RegionUpdate.Stale stale -> new RegionHeartbeatResult.Stale(stale.reason());
      case RegionUpdate.Accepted accepted -> {
        for (RegionInfo overlap : accepted.overlaps()) {
          coordinator.operators().onRegionRemoved(overlap.id());
        }
        yield new RegionHeartbeatResult.Accepted(coordinator.onRegionHeartbeat(info));
      }
    };
  }

  /// A store presumed dead may be alive and leading. Only it can then report the Region and hand
  /// over its replica, so its heartbeats are accepted.
  private boolean hasReplica(long store, long regionId) {
    var known = cluster.regions().byId(regionId);
    return known != null && known.region().peerOn(store) != null;
  }

  /// Handles a leader's bucket report.
  public synchronized void reportBuckets(Buckets buckets) {
    cluster.regions().put(buckets);
  }

  /// The Region's buckets, or null.
  public synchronized @Nullable Buckets buckets(RegionInfo info) {
    return cluster.regions().buckets(info);
  }

  /// See [RegionSplits#askSplit].
  public synchronized AskSplitResult askSplit(Region region, int count) {
    return splits.askSplit(region, count);
  }

  /// See [RegionSplits#reportSplit].
  public synchronized @Nullable String reportSplit(List<Region> regions) {
    return splits.reportSplit(regions);
  }

  /// See [OperatorRequests#split].
  public synchronized OperatorRequestResult split(
      long regionId, SplitPolicy policy, List<Key> keys) {
    return coordinator.requests().split(regionId, policy, keys);
  }

  /// See [OperatorRequests#scatter].
  public synchronized OperatorRequestResult scatter(long regionId, String group) {
    return coordinator.requests().scatter(regionId, group);
  }

  /// Whether the Region has a running operator.
  synchronized boolean hasOperator(long regionId) {
    return coordinator.operators().hasOperator(regionId);
  }

  /// Runs the periodic work: checks the stores, patrols some Regions and runs the schedulers.
  /// Returns the commands to send.
  public synchronized List<ScheduleCommand> tick() {
    cluster.stores().logConditionChanges();
    cluster.checkStores();
    return coordinator.tick();
  }

  /// Runs the schedulers again between ticks, if their last run created operators.
  public synchronized List<ScheduleCommand> continueScheduling() {
    return coordinator.continueScheduling();
  }

  /// Persists the changes from heartbeats. Must be called by a single thread.
  public void save() {
    MetaBatch regions;
    synchronized (this) {
      cluster.saveStores();
      regions = cluster.takeUnsavedRegions();
    }
    // After bootstrap only this thread writes Regions, here and for unsafe recovery, so the writes
    // stay in order.
    asyncMeta.apply(regions);
    asyncMeta.awaitDurable();
  }
}
