package dev.cairn.pd.schedule.driver;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.pd.cluster.RaftCluster;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.RegionsInfo;
import dev.cairn.pd.cluster.RegionsInfo.StoreTotals;
import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.config.ScheduleConfig;
import dev.cairn.pd.metadata.kv.IdAllocator;
import dev.cairn.pd.schedule.hot.FlowRates;
import dev.cairn.pd.schedule.operator.Operator;
import dev.cairn.pd.schedule.scheduler.RecentMoves;
import dev.cairn.pd.schedule.scheduler.SchedulerClusterView;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import org.jspecify.annotations.Nullable;

/// The view of the cluster that checkers and schedulers use. Not thread-safe.
sealed class SchedulerCluster implements SchedulerClusterView permits RangeCluster {
  final SchedulingCoordinator coordinator;
  private final RaftCluster cluster;
  private final IdAllocator ids;
  final RegionsInfo regions;

  /// Must not call `coordinator`, which is still being constructed.
  SchedulerCluster(SchedulingCoordinator coordinator, RaftCluster cluster, IdAllocator ids) {
    this(coordinator, cluster, ids, cluster.regions());
  }

  /// Creates a view restricted to `regions`.
  SchedulerCluster(
      SchedulingCoordinator coordinator,
      RaftCluster cluster,
      IdAllocator ids,
      RegionsInfo regions) {
    this.regions = regions;
    this.coordinator = coordinator;
    this.cluster = cluster;
    this.ids = ids;
  }

  @Override
  public @Nullable StoreInfo store(long id) {
    return cluster.stores().getIncludingPurged(id);
  }

  @Override
  public List<StoreInfo> stores() {
    return cluster.stores().all();
  }

  @Override
  public int peerCount(long store) {
    return storeTotals(store).peers() + influence(store).peers();
  }

  @Override
  public int leaderCount(long store) {
    return storeTotals(store).leaders();
  }

  @Override
  public SchedulerClusterView within(KeyRange range) {
    return new RangeCluster(coordinator, cluster, ids, regions.within(range));
  }

  @Override
  public boolean hasCapacity(Operator.Kind kind) {
    return coordinator.operators().hasCapacity(kind);
  }

  @Override
  public StoreTotals storeTotals(long store) {
    return regions.storeTotals(store);
  }

  @Override
  public StoreTotals influence(long store) {
    return coordinator.operators().influence(store);
  }

  @Override
  public int regionCount() {
    return regions.size();
  }

  @Override
  public @Nullable RegionInfo region(long id) {
    return cluster.regions().byId(id);
  }

  @Override
  public NavigableSet<Long> leaderRegionIds(long store) {
    return regions.regionsLedBy(store);
  }

  @Override
  public NavigableSet<Long> followerRegionIds(long store) {
    return regions.followerRegionIds(store);
  }

  @Override
  public boolean isSchedulable(RegionInfo region) {
    return region.leader() != null
        && !coordinator.operators().hasOperator(region.id())
        && maySchedule(region)
        && region.pendingPeers().isEmpty()
        && region.downPeers().isEmpty()
        && region.region().peers().stream().allMatch(peer -> isResponding(peer.store()))
        && (coordinator.placement().isReplicated(region) || isBestPossiblePlacement(region));
  }

  /// PD notices a dead store minutes before leaders report its peers as down.
  private boolean isResponding(long id) {
    var store = store(id);
    return store != null && store.isLive() && coordinator.health().passesChecks(id);
  }

  @Override
  public RecentMoves recentMoves() {
    return coordinator.recentMoves();
  }

  /// Whether no repair is possible, as when there are fewer stores than required replicas.
  private boolean isBestPossiblePlacement(RegionInfo region) {
    return region.learners().isEmpty()
        && !region.inJointState()
        && coordinator.placement().check(region) == null;
  }

  @Override
  public boolean maySchedule(RegionInfo region) {
    return coordinator.labels().maySchedule(region.region().range());
  }

  @Override
  public boolean hasOperator(long region) {
    return coordinator.operators().hasOperator(region);
  }

  @Override
  public boolean isPreemptible(long region) {
    return coordinator.operators().isPreemptible(region);
  }

  @Override
  public boolean allowsLeaderTransferIn(StoreInfo store) {
    return store.condition() == StoreInfo.Condition.UP
        && store.heartbeatSeen()
        && !store.stats().busy()
        && !store.stats().stopping()
        && !isSlow(store.id())
        && coordinator.health().isTrusted(store.id())
        && !isEvicted(store)
        && !rejectsLeaders(store);
  }

  @Override
  public boolean mustWaitForLeaders(StoreInfo store) {
    var totals = cluster.regions().storeTotals(store.id());
    int leaders = totals.leaders() + coordinator.operators().influence(store.id()).leaders();
    double expected =
        (double) totals.peers()
            / (coordinator.leaderZone().prefers(store.id()) ? 1 : cluster.maxReplicas());
    return coordinator.health().delaysLeaders(store.id())
        || !coordinator.leaderRamp().allowsAnother(store.id(), leaders, expected);
  }

  @Override
  public boolean isUnreliable(long id) {
    return coordinator.health().delaysLeaders(id) || !coordinator.health().passesChecks(id);
  }

  @Override
  public boolean isEvicted(StoreInfo store) {
    return coordinator.schedulers().blocksLeaderTransferIn(store.id())
        || coordinator.health().offlineStores().contains(store.id());
  }

  @Override
  public boolean rejectsLeaders(StoreInfo store) {
    return coordinator.settings().rejectsLeaders(store.meta());
  }

  @Override
  public boolean allowsLeaderTransferOut(StoreInfo store) {
    return !coordinator.schedulers().blocksLeaderTransferOut(store.id());
  }

  @Override
  public boolean acceptsReplicas(StoreInfo store) {
    var snapshots = store.stats().snapshots();
    return store.acceptsReplicas()
        && store.withinLimit()
        && !isSlow(store.id())
        && coordinator.health().isTrusted(store.id())
        && snapshots.receiving() + snapshots.applying()
            <= coordinator.settings().schedule().maxSnapshotCount()
        && snapshots.sending() <= coordinator.settings().schedule().maxSnapshotCount();
  }

  @Override
  public boolean mayMove(RegionInfo region, long from, long to) {
    return coordinator.placement().mayMove(region, from, to)
        && coordinator.leaderZone().mayMove(region, from, to);
  }

  @Override
  public boolean mayLead(RegionInfo region, long store) {
    var known = store(store);
    return known != null
        && !isEvicted(known)
        && !isSlow(store)
        && !rejectsLeaders(known)
        && coordinator.placement().mayLead(region, store)
        && coordinator.leaderZone().mayLead(region, known);
  }

  @Override
  public Map<Long, FlowRates> hotRates() {
    return coordinator.hotRates();
  }

  @Override
  public double tolerantSizeRatio() {
    return config().tolerantSizeRatio();
  }

  @Override
  public ScheduleConfig config() {
    return coordinator.settings().schedule();
  }

  @Override
  public long allocId() {
    return ids.next();
  }
}
