package dev.cairn.pd.driver;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Clock;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.pd.cluster.BootstrapOutcome;
import dev.cairn.pd.cluster.Buckets;
import dev.cairn.pd.cluster.Cluster;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.RegionUpdate;
import dev.cairn.pd.cluster.Regions;
import dev.cairn.pd.cluster.Store;
import dev.cairn.pd.cluster.StoreBeat;
import dev.cairn.pd.cluster.StoreChange;
import dev.cairn.pd.cluster.StoreEvent;
import dev.cairn.pd.cluster.StoreLoad;
import dev.cairn.pd.cluster.StoreMeta;
import dev.cairn.pd.cluster.StorePut;
import dev.cairn.pd.cluster.StoreStats;
import dev.cairn.pd.config.ReplicationConfig;
import dev.cairn.pd.config.ScheduleConfig;
import dev.cairn.pd.health.Health;
import dev.cairn.pd.health.HealthConfig;
import dev.cairn.pd.meta.IdAllocator;
import dev.cairn.pd.meta.MetaBatch;
import dev.cairn.pd.meta.MetaStore;
import dev.cairn.pd.operator.Operator;
import dev.cairn.pd.operator.OperatorStatus;
import dev.cairn.pd.operator.Order;
import dev.cairn.pd.operator.SplitPolicy;
import dev.cairn.pd.operator.Step;
import dev.cairn.pd.rescue.Remains;
import dev.cairn.pd.rescue.Rescue;
import dev.cairn.pd.rescue.RescueOrder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The core of the placement driver, without networking: handles heartbeats, answers Region lookups
/// and decides which commands to send to leaders. One lock guards all state. No I/O is awaited
/// under it; calls that must be durable wait after releasing it.
///
/// A Region is checked on each of its heartbeats and by the patrol in [#tick].
public final class Driver {
  private static final int SPLIT_MAX = 2048;

  private final Journal journal;
  private final Cluster cluster;
  private final IdAllocator ids;
  private final Scheduling scheduling;
  private final Clock clock;
  private final Rescue rescue;
  private final Map<Long, Long> resolved = new TreeMap<>();
  private volatile Map<Long, RescueOrder> rescueOrders = Map.of();

  /// Loads the cluster from `meta`. Persisted online changes take precedence over `schedule` and
  /// `replication`.
  public Driver(
      MetaStore meta,
      Clock clock,
      IdAllocator ids,
      ScheduleConfig schedule,
      ReplicationConfig replication) {
    this.journal = new Journal(meta);
    this.ids = ids;
    this.cluster =
        new Cluster(journal, clock, ids, replication.maxReplicas(), schedule.maxStoreDownTime());
    this.clock = clock;
    this.rescue = new Rescue(journal, clock, ids, cluster);
    this.scheduling = new Scheduling(journal, clock, ids, cluster, schedule, replication);
  }

  /// Runs `work` on the scheduling state under the lock. Durable when this returns.
  public <T> T scheduling(Function<Scheduling, T> work) {
    return settled(() -> work.apply(scheduling));
  }

  /// Runs `work` under the lock, then waits outside the lock until its changes are durable.
  private <T> T settled(Supplier<T> work) {
    T result;
    synchronized (this) {
      result = work.get();
    }
    journal.settle();
    return result;
  }

  /// Whether most Regions have been reported since this PD became leader. True before bootstrap.
  public synchronized boolean knowsRegions() {
    return !cluster.isBootstrapped() || scheduling.isPrepared();
  }

  public synchronized boolean isBootstrapped() {
    return cluster.isBootstrapped();
  }

  /// Bootstraps the cluster.
  public BootstrapOutcome bootstrap(StoreMeta store, Region region) {
    return settled(() -> cluster.bootstrap(store, region));
  }

  /// The required number of voters per Region.
  public synchronized int maxReplicas() {
    return cluster.maxReplicas();
  }

  /// Sets the required number of voters per Region.
  public void setMaxReplicas(int count) {
    settled(() -> {
      cluster.setMaxReplicas(count);
      return count;
    });
  }

  /// The store with that id, or null.
  public synchronized @Nullable Store store(long id) {
    return cluster.stores().get(id);
  }

  /// Whether the store was removed and its record purged.
  public synchronized boolean isPurged(long id) {
    return cluster.stores().isPurged(id);
  }

  /// All stores including tombstones, ordered by id.
  public synchronized List<Store> stores() {
    return cluster.stores().all();
  }

  /// Registers a store or updates its metadata.
  public StorePut putStore(StoreMeta store) {
    return settled(() -> cluster.putStore(store));
  }

  /// The addresses of the stores to health-check, by store id.
  public synchronized Map<Long, String> storesToLookAt() {
    var out = new TreeMap<Long, String>();
    for (var store : cluster.stores().all()) {
      if (store.heard() && store.condition() != Store.Condition.TOMBSTONE) {
        out.put(store.id(), store.meta().address());
      }
    }
    return out;
  }

  /// Records a store's min resolved ts: no later commit in the Regions it leads is at or below it.
  public synchronized void resolved(long store, long timestamp) {
    if (cluster.stores().get(store) != null) {
      resolved.merge(store, timestamp, Math::max);
    }
  }

  /// The min resolved ts of each store that leads Regions; 0 if it has not reported one since this
  /// PD became leader.
  public synchronized Map<Long, Long> resolved() {
    var out = new TreeMap<Long, Long>();
    for (var store : cluster.stores().all()) {
      if (store.condition() != Store.Condition.TOMBSTONE && tally(store.id()).leaders() > 0) {
        out.put(store.id(), resolved.getOrDefault(store.id(), 0L));
      }
    }
    return out;
  }

  /// Records one round of health checks, in which the stores in `answered` reported that they are
  /// serving.
  public synchronized void looked(Set<Long> all, Set<Long> answered, HealthConfig config) {
    var well = new TreeSet<Long>();
    for (long id : answered) {
      var store = cluster.stores().get(id);
      if (store != null && store.silenceMillis() <= config.leaseTtl().toMillis()) {
        well.add(id);
      }
    }
    var loads = new TreeMap<Long, StoreLoad>();
    for (var store : cluster.stores().all()) {
      boolean isHeard = store.silenceMillis() <= config.leaseTtl().toMillis();
      loads.put(store.id(), isHeard ? store.stats().load() : StoreLoad.UNKNOWN);
    }
    loads.keySet().retainAll(all);
    long now = TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos());
    scheduling.health().looked(all, well, loads, config, now);
  }

  /// Why the store is not healthy; empty if it is.
  public synchronized List<String> healthReasons(long store) {
    return scheduling.health().reasons(store);
  }

  /// The store's health according to recent checks.
  public synchronized Health health(long store) {
    return scheduling.health().of(store);
  }

  /// Handles a store heartbeat.
  public synchronized StoreBeat storeHeartbeat(long id, StoreStats stats) {
    return cluster.stores().heartbeat(id, stats);
  }

  /// Marks a store Offline without checking that enough stores remain. Returns false if it is
  /// unknown or cannot make that transition.
  public boolean takeOffline(long id, boolean destroyed) {
    var event = destroyed ? StoreEvent.DESTROYED : StoreEvent.DELETED;
    return settled(() -> cluster.stores().change(id, event) instanceof StoreChange.Done);
  }

  /// Runs `work` on the cluster under the lock. Durable when this returns.
  public <T> T withCluster(Function<Cluster, T> work) {
    return settled(() -> work.apply(cluster));
  }

  /// Runs `work` on the unsafe recovery controller under the lock. Durable when this returns.
  public <T> T rescue(Function<Rescue, T> work) {
    return settled(() -> work.apply(rescue));
  }

  /// Advances unsafe recovery, if one is running. Called every second by the thread that calls
  /// [#save]; blocks on disk I/O.
  public void tendRescue() {
    rescueOrders = rescue(Rescue::step);
  }

  /// The store's unsafe recovery plan, or null.
  public @Nullable RescueOrder rescueOrder(long store) {
    return rescueOrders.get(store);
  }

  /// Handles the peer reports that unsafe recovery requested from a store.
  public synchronized void remains(long store, List<Remains> remains) {
    rescue.told(store, remains);
  }

  /// The Regions that have lost their quorum, temporarily or permanently, judging by store
  /// heartbeats.
  public List<RegionInfo> withoutQuorum() {
    // Filter outside the lock, because this visits every Region.
    var silent = new HashMap<Long, Boolean>();
    return scan(KeyRange.ALL, 0).stream()
        .filter(info ->
            !info.region().hasQuorumWithout(store -> silent.computeIfAbsent(store, this::isSilent)))
        .map(this::asIsNow)
        .toList();
  }

  private synchronized boolean isSilent(long store) {
    return cluster.stores().isSilent(store);
  }

  private boolean hasQuorum(RegionInfo info) {
    return info.region().hasQuorumWithout(cluster.stores()::isSilent);
  }

  /// The Region as reported or, if it has since lost its quorum, with no leader and with the peers
  /// on unreachable stores marked down.
  public synchronized RegionInfo asIsNow(RegionInfo info) {
    if (hasQuorum(info)) {
      return info;
    }
    var down = new ArrayList<RegionInfo.DownPeer>();
    for (var peer : info.region().peers()) {
      if (cluster.stores().isSilent(peer.store())) {
        var store = cluster.stores().get(peer.store());
        long seconds = store == null ? 0 : store.silenceMillis() / 1000;
        down.add(new RegionInfo.DownPeer(peer, seconds));
      }
    }
    return new RegionInfo(
        info.region(), null, info.term(), info.pendingPeers(), down, info.traffic());
  }

  /// Like [#asIsNow], but clients need a peer to contact. If no leader is known, names a reachable
  /// voter, which responds with the actual leader or the reason there is none.
  public synchronized RegionInfo asToBeAsked(RegionInfo info) {
    var now = asIsNow(info);
    return now.leader() != null
        ? now
        : now.voters().stream()
            .filter(peer -> !cluster.stores().isSilent(peer.store()))
            .findFirst()
            .map(now::ledBy)
            .orElse(info);
  }

  /// The store's peer and leader totals.
  public synchronized Regions.Tally tally(long store) {
    return cluster.regions().tally(store);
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
    return cluster.regions().before(key);
  }

  /// Up to `limit` Regions that overlap `range`, in key order. A limit of 0 or less means no limit.
  public synchronized List<RegionInfo> scan(KeyRange range, int limit) {
    return cluster.regions().scan(range, limit);
  }

  /// The status of the Region's running or most recent operator, or null.
  public synchronized @Nullable OperatorStatus operator(long regionId) {
    return scheduling.operator(regionId);
  }

  /// Handles a Region heartbeat.
  public synchronized RegionBeat regionHeartbeat(RegionInfo info) {
    var flaw = Regions.flaw(info.region());
    if (flaw != null) {
      return new RegionBeat.Invalid(flaw);
    }
    var leader = info.leader();
    if (leader == null || info.region().peer(leader.id()) == null) {
      return new RegionBeat.Invalid("region " + info.id() + " is reported without its leader");
    }
    var store = cluster.stores().orPurged(leader.store());
    if (store == null) {
      return new RegionBeat.UnknownStore(leader.store());
    }
    if (store.condition() == Store.Condition.TOMBSTONE && !hasReplica(leader.store(), info.id())) {
      return new RegionBeat.TombstoneStore(leader.store());
    }
    return switch (cluster.regions().report(info)) {
      case RegionUpdate.Stale stale -> new RegionBeat.Stale(stale.reason());
      case RegionUpdate.Taken taken -> {
        for (RegionInfo gone : taken.displaced()) {
          scheduling.operators().gone(gone.id());
        }
        yield new RegionBeat.Taken(scheduling.decide(info));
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
    cluster.regions().report(buckets);
  }

  /// The Region's buckets, or null.
  public synchronized @Nullable Buckets buckets(RegionInfo info) {
    return cluster.regions().buckets(info);
  }

  /// Allocates Region and peer ids for a split into `count` additional Regions.
  public synchronized SplitIds askSplit(Region region, int count) {
    if (count < 1 || count > SPLIT_MAX) {
      return new SplitIds.Refused(
          "a split must create 1 to %d new regions, not %d".formatted(SPLIT_MAX, count));
    }
    var known = cluster.regions().byId(region.id());
    if (known == null) {
      return new SplitIds.Refused("region " + region.id() + " is not known");
    }
    if (region.epoch().isOlderThan(known.region().epoch())) {
      return new SplitIds.Refused(
          "region %d is at epoch %s, but the split request has epoch %s"
              .formatted(region.id(), known.region().epoch(), region.epoch()));
    }
    int peers = region.peers().size();
    var given = new ArrayList<SplitIds.NewRegion>(count);
    long next = ids.next(count * (1 + peers));
    for (int i = 0; i < count; i++) {
      long id = next++;
      var ofPeers = new ArrayList<Long>(peers);
      for (int j = 0; j < peers; j++) {
        ofPeers.add(next++);
      }
      given.add(new SplitIds.NewRegion(id, ofPeers));
    }
    return new SplitIds.Given(given);
  }

  /// Records the Regions that result from a split, given in key order, so that every key has a
  /// Region until the new leaders report. Returns an error message, or null.
  public synchronized @Nullable String reportSplit(List<Region> regions) {
    for (int i = 0; i < regions.size(); i++) {
      var flaw = Regions.flaw(regions.get(i));
      if (flaw == null
          && i > 0
          && !regions.get(i).range().start().equals(regions.get(i - 1).range().end())) {
        flaw = "region " + regions.get(i).id() + " does not start where the previous region ends";
      }
      if (flaw != null) {
        return flaw;
      }
    }
    var divided =
        regions.stream()
            .map(region -> cluster.regions().byId(region.id()))
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(null);
    regions.forEach(part -> scheduling.divided(part.id()));
    if (divided != null) {
      // Update the parent first, so that it no longer overlaps the new Regions.
      regions.stream()
          .filter(part -> part.id() == divided.id())
          .forEach(part -> took(part, divided));
      regions.stream()
          .filter(part -> part.id() != divided.id())
          .forEach(part -> took(part, divided));
    }
    return null;
  }

  /// Infers a split Region's leader and peer states from the parent's peers on the same stores,
  /// unless the Region has already been reported.
  private void took(Region part, RegionInfo divided) {
    var known = cluster.regions().byId(part.id());
    if (known != null && !known.region().epoch().isOlderThan(part.epoch())) {
      return;
    }
    var leader = divided.leader();
    var pending =
        part.peers().stream()
            .filter(peer -> divided.pendingPeers().stream().anyMatch(on(peer.store())))
            .toList();
    var down = new ArrayList<RegionInfo.DownPeer>();
    for (var one : divided.downPeers()) {
      var peer = part.peerOn(one.peer().store());
      if (peer != null) {
        down.add(new RegionInfo.DownPeer(peer, one.seconds()));
      }
    }
    cluster
        .regions()
        .report(
            new RegionInfo(
                part,
                leader == null ? null : part.peerOn(leader.store()),
                part.id() == divided.id() ? divided.term() : 0,
                pending,
                down,
                RegionInfo.Traffic.NONE));
  }

  private static Predicate<Peer> on(long store) {
    return peer -> peer.store() == store;
  }

  /// Starts an operator that splits a Region at `keys`, or in the middle if the policy does not use
  /// keys.
  public synchronized WishOutcome split(long regionId, SplitPolicy policy, List<Key> keys) {
    var region = cluster.regions().byId(regionId);
    if (region == null) {
      return new WishOutcome.UnknownRegion(regionId);
    }
    var range = region.region().range();
    for (Key key : keys) {
      if (key.equals(range.start()) || !range.contains(key)) {
        return new WishOutcome.Refused(
            "key %s does not lie inside region %d %s".formatted(key, regionId, range));
      }
    }
    if (policy == SplitPolicy.USE_KEYS && keys.isEmpty()) {
      return new WishOutcome.Refused("no keys to split region " + regionId + " at");
    }
    return scheduling.begin(
        region,
        Operator.of(
            region,
            Operator.Kind.SPLIT,
            "region-splitter",
            List.of(new Step.Split(range, policy, keys))));
  }

  /// Scatters a Region as a member of `group`; see [dev.cairn.pd.scatter.Scatterer].
  public synchronized WishOutcome scatter(long regionId, String group) {
    var region = cluster.regions().byId(regionId);
    if (region == null) {
      return new WishOutcome.UnknownRegion(regionId);
    }
    return scheduling.scatter(region, group);
  }

  /// Whether the Region has a running operator.
  synchronized boolean isBusy(long regionId) {
    return scheduling.operators().isBusy(regionId);
  }

  /// Runs the periodic work: checks the stores, patrols some Regions and runs the schedulers.
  /// Returns the commands to send.
  public synchronized List<Order> tick() {
    cluster.stores().watch();
    cluster.tendStores();
    return scheduling.tick();
  }

  /// Runs the schedulers again between ticks, if their last run created operators.
  public synchronized List<Order> hurry() {
    return scheduling.hurry();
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
    journal.apply(regions);
    journal.settle();
  }
}
