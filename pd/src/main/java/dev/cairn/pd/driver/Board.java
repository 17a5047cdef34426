package dev.cairn.pd.driver;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.pd.cluster.Cluster;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.Regions;
import dev.cairn.pd.cluster.Regions.Tally;
import dev.cairn.pd.cluster.Store;
import dev.cairn.pd.config.ScheduleConfig;
import dev.cairn.pd.hot.Rates;
import dev.cairn.pd.meta.IdAllocator;
import dev.cairn.pd.operator.Operator;
import dev.cairn.pd.scheduler.ClusterView;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import org.jspecify.annotations.Nullable;

/// The view of the cluster that checkers and schedulers use. Not thread-safe.
sealed class Board implements ClusterView permits RangeBoard {
  final Scheduling scheduling;
  private final Cluster cluster;
  private final IdAllocator ids;
  final Regions regions;

  /// Must not call `scheduling`, which is still being constructed.
  Board(Scheduling scheduling, Cluster cluster, IdAllocator ids) {
    this(scheduling, cluster, ids, cluster.regions());
  }

  /// Creates a view restricted to `regions`.
  Board(Scheduling scheduling, Cluster cluster, IdAllocator ids, Regions regions) {
    this.regions = regions;
    this.scheduling = scheduling;
    this.cluster = cluster;
    this.ids = ids;
  }

  @Override
  public @Nullable Store store(long id) {
    return cluster.stores().orPurged(id);
  }

  @Override
  public List<Store> stores() {
    return cluster.stores().all();
  }

  @Override
  public int peers(long store) {
    return held(store).peers() + pledged(store).peers();
  }

  @Override
  public int leaders(long store) {
    return held(store).leaders();
  }

  @Override
  public ClusterView within(KeyRange range) {
    return new RangeBoard(scheduling, cluster, ids, regions.within(range));
  }

  @Override
  public boolean hasRoom(Operator.Kind kind) {
    return scheduling.operators().hasRoom(kind);
  }

  @Override
  public Tally held(long store) {
    return regions.tally(store);
  }

  @Override
  public Tally pledged(long store) {
    return scheduling.operators().pledged(store);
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
  public NavigableSet<Long> led(long store) {
    return regions.led(store);
  }

  @Override
  public NavigableSet<Long> following(long store) {
    return regions.following(store);
  }

  @Override
  public boolean isFree(RegionInfo region) {
    return region.leader() != null
        && !scheduling.operators().isBusy(region.id())
        && maySchedule(region)
        && region.pendingPeers().isEmpty()
        && region.downPeers().isEmpty()
        && (scheduling.placement().isComplete(region) || isAsGoodAsCanBe(region));
  }

  /// Whether no repair is possible, as when there are fewer stores than required replicas.
  private boolean isAsGoodAsCanBe(RegionInfo region) {
    return region.learners().isEmpty()
        && !region.inJointState()
        && scheduling.placement().check(region) == null;
  }

  @Override
  public boolean maySchedule(RegionInfo region) {
    return scheduling.labels().maySchedule(region.region().range());
  }

  @Override
  public boolean isBusy(long region) {
    return scheduling.operators().isBusy(region);
  }

  @Override
  public boolean isPreemptible(long region) {
    return scheduling.operators().isPreemptible(region);
  }

  @Override
  public boolean takesLeaders(Store store) {
    return store.condition() == Store.Condition.UP
        && store.heard()
        && !store.stats().busy()
        && !isSlow(store.id())
        && scheduling.health().isTrusted(store.id())
        && !isEvicted(store)
        && !rejectsLeaders(store);
  }

  @Override
  public boolean isEvicted(Store store) {
    return scheduling.schedulers().keepLeadersFrom(store.id())
        || scheduling.health().offline().contains(store.id());
  }

  @Override
  public boolean rejectsLeaders(Store store) {
    return scheduling.settings().rejectsLeaders(store.meta());
  }

  @Override
  public boolean givesLeaders(Store store) {
    return !scheduling.schedulers().keepLeadersOn(store.id());
  }

  @Override
  public boolean takesReplicas(Store store) {
    var snapshots = store.stats().snapshots();
    return store.takesReplicas()
        && store.withinLimit()
        && !isSlow(store.id())
        && scheduling.health().isTrusted(store.id())
        && snapshots.receiving() + snapshots.applying()
            <= scheduling.settings().schedule().maxSnapshotCount()
        && snapshots.sending() <= scheduling.settings().schedule().maxSnapshotCount();
  }

  @Override
  public boolean mayMove(RegionInfo region, long from, long to) {
    return scheduling.placement().mayMove(region, from, to);
  }

  @Override
  public boolean mayLead(RegionInfo region, long store) {
    var known = store(store);
    return known != null
        && !isEvicted(known)
        && !isSlow(store)
        && !rejectsLeaders(known)
        && scheduling.placement().mayLead(region, store);
  }

  @Override
  public double leaderWeight(Store store) {
    return store.tuning().leaderWeight();
  }

  @Override
  public double regionWeight(Store store) {
    return store.tuning().regionWeight();
  }

  @Override
  public Map<Long, Rates> hot() {
    return scheduling.hot();
  }

  @Override
  public double tolerantSizeRatio() {
    return config().tolerantSizeRatio();
  }

  @Override
  public ScheduleConfig config() {
    return scheduling.settings().schedule();
  }

  @Override
  public long newId() {
    return ids.next();
  }
}
