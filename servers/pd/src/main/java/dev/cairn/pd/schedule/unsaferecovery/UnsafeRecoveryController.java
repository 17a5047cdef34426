package dev.cairn.pd.schedule.unsaferecovery;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.RegionBounds;
import dev.cairn.base.env.Clock;
import dev.cairn.engine.metapb.RegionCodec;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.pd.cluster.MetapbCodec;
import dev.cairn.pd.cluster.RaftCluster;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.StoreEvent;
import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.metadata.kv.IdAllocator;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs unsafe recovery, which restores service to Regions that have lost their quorum on stores
/// that the user declares permanently failed. It can lose committed writes.
///
/// Recovery runs in rounds. Every surviving store reports its peers, the next actions
/// ([UnsafeRecoveryPlan]) are computed from those reports alone, and each store receives its part.
/// If a store or PD crashes, the next round resumes from the actual state. PD persists the failed
/// stores and the empty Regions it created, so that no key range is assigned twice.
///
/// Not thread-safe: the driver holds its lock.
public final class UnsafeRecoveryController {
  private static final Logger log = LoggerFactory.getLogger(UnsafeRecoveryController.class);

  /// A dry run expires unless the client requests it again within this time.
  private static final Duration DRY_RUN_TTL = Duration.ofSeconds(15);

  /// Reports are not simultaneous, so a range counts as lost only after this many rounds with the
  /// same plan.
  private static final int STABLE_ROUNDS = 3;

  private final MetaStore meta;
  private final Clock clock;
  private final IdAllocator ids;
  private final RaftCluster cluster;
  private final TreeSet<Long> failedStores = new TreeSet<>();
  private final Map<Long, String> recoveredRegions = new TreeMap<>();
  private final List<Region> created = new ArrayList<>();
  private boolean running;
  private Set<Long> dryRunStores = Set.of();
  private long dryRunDeadlineNanos;
  private final Map<Long, List<SurvivingPeerReport>> reportsByStore = new HashMap<>();
  private @Nullable UnsafeRecoveryPlan plan;
  private int unchangedRounds;
  private Map<Long, StoreRecoveryPlan> storePlans = Map.of();

  /// Loads the state from `meta`, resuming an unfinished recovery.
  public UnsafeRecoveryController(
      MetaStore meta, Clock clock, IdAllocator ids, RaftCluster cluster) {
    this.meta = meta;
    this.clock = clock;
    this.ids = ids;
    this.cluster = cluster;
    for (var store : meta.range(MetaKeys.FAILED_STORES, Integer.MAX_VALUE)) {
      failedStores.add(MetaKeys.id(store.key()));
    }
    for (var entry : meta.range(MetaKeys.RECOVERED_REGIONS, Integer.MAX_VALUE)) {
      recoveredRegions.put(MetaKeys.id(entry.key()), new String(entry.value(), UTF_8));
    }
    for (var entry : meta.range(MetaKeys.NEW_REGIONS, Integer.MAX_VALUE)) {
      created.add(MetapbCodec.decodeRegion(entry.key(), entry.value()));
    }
    this.running = !failedStores.isEmpty() && meta.get(MetaKeys.RECOVERY_FINISHED) == null;
  }

  /// Why the stores cannot be declared failed; empty if they can.
  public Optional<String> validateFailedStores(Set<Long> stores) {
    if (stores.isEmpty()) {
      return Optional.of("no stores specified");
    }
    for (long id : stores) {
      var store = cluster.stores().getIncludingPurged(id);
      if (store == null) {
        return Optional.of("store " + Long.toUnsignedString(id) + " not found");
      }
      if (!cluster.stores().isUnreachable(id)) {
        return Optional.of(
            "store %d may be alive: its last heartbeat was %d s ago; shut it down permanently, and retry once it is Disconnected"
                .formatted(id, store.millisSinceHeartbeat() / 1000));
      }
    }
    return survivingStores(stores).isEmpty()
        ? Optional.of("no store would be left")
        : Optional.empty();
  }

  /// Starts or renews a dry run that assumes the stores have failed; see [#progress]. Ignored
  /// during a recovery.
  public void startDryRun(Set<Long> stores) {
    if (running) {
      return;
    }
    if (!dryRunStores.equals(stores)) {
      dryRunStores = Set.copyOf(stores);
      resetRound();
    }
    dryRunDeadlineNanos = clock.monotonicNanos() + DRY_RUN_TTL.toNanos();
  }

  /// Starts unsafe recovery: the stores irreversibly become tombstones, and Regions that have no
  /// quorum without them are recovered, possibly losing committed writes. Call only if
  /// [#validateFailedStores] returns empty.
  public void start(Set<Long> stores) {
    var batch = new MetaBatch();
    if (!running) {
      failedStores.forEach(store -> batch.delete(MetaKeys.failedStore(store)));
      recoveredRegions.keySet().forEach(region -> batch.delete(MetaKeys.recoveredRegion(region)));
      created.forEach(region -> batch.delete(MetaKeys.newRegion(region.id())));
      failedStores.clear();
      recoveredRegions.clear();
      created.clear();
    }
    for (long store : stores) {
      cluster.stores().applyEvent(store, StoreEvent.LOST);
      failedStores.add(store);
      batch.put(MetaKeys.failedStore(store), clock.wallMillis());
    }
    meta.apply(batch.delete(MetaKeys.RECOVERY_FINISHED));
    running = true;
    dryRunStores = Set.of();
    resetRound();
    log.atWarn()
        .addKeyValue("stores", failedStores)
        .log(
            "unsafe recovery started; the failed stores are removed and committed writes may be lost. Make sure that they are stopped: one that is only cut off from PD may still serve clients");
  }

  private void resetRound() {
    reportsByStore.clear();
    plan = null;
    unchangedRounds = 0;
    storePlans = Map.of();
  }

  /// Records a store's peer reports.
  public void onStoreReport(long store, List<SurvivingPeerReport> reports) {
    reportsByStore.put(store, List.copyOf(reports));
  }

  public UnsafeRecoveryProgress progress() {
    boolean planned = !running && isDryRunActive();
    var state =
        running
            ? UnsafeRecoveryProgress.State.RUNNING
            : planned
                ? UnsafeRecoveryProgress.State.PLANNED
                : failedStores.isEmpty()
                    ? UnsafeRecoveryProgress.State.NONE
                    : UnsafeRecoveryProgress.State.FINISHED;
    var stores = planned ? dryRunStores : failedStores;
    var awaited = new TreeSet<Long>();
    if (running || planned) {
      awaited.addAll(survivingStores(stores));
      awaited.removeAll(reportsByStore.keySet());
    }
    return new UnsafeRecoveryProgress(
        state, stores, awaited, plan, List.copyOf(recoveredRegions.values()));
  }

  private boolean isDryRunActive() {
    return !dryRunStores.isEmpty() && clock.monotonicNanos() - dryRunDeadlineNanos < 0;
  }

  private Set<Long> survivingStores(Set<Long> excluded) {
    return cluster.stores().all().stream()
        .filter(store -> store.condition() != StoreInfo.Condition.TOMBSTONE)
        .map(StoreInfo::id)
        .filter(id -> !excluded.contains(id))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// Advances the recovery or dry run; call once a second. Returns the plan for each surviving
  /// store by id, or nothing if neither is active. Send the plans only once this call's changes are
  /// durable.
  public Map<Long, StoreRecoveryPlan> step() {
    if (!running && !isDryRunActive()) {
      resetRound();
      return Map.of();
    }
    var surviving = survivingStores(running ? failedStores : dryRunStores);
    if (reportsByStore.keySet().containsAll(surviving)) {
      var before = plan;
      var reports = collectReports(surviving);
      var next = UnsafeRecoveryPlan.of(failedAndRemovedStores(), reports);
      plan = next;
      reportsByStore.clear();
      unchangedRounds = next.equals(before) ? unchangedRounds + 1 : 1;
      if (running) {
        storePlans = executePlan(next, surviving, reports);
      }
    }
    return surviving.stream()
        .collect(
            Collectors.toMap(
                Function.identity(),
                store ->
                    storePlans.getOrDefault(
                        store, new StoreRecoveryPlan(Set.of(), List.of(), List.of()))));
  }

  private List<SurvivingPeerReport> collectReports(Set<Long> surviving) {
    return surviving.stream()
        .map(store -> reportsByStore.getOrDefault(store, List.of()))
        .flatMap(Collection::stream)
        .toList();
  }

  /// The failed stores and all earlier tombstones, on which a Region may still have peers.
  private Set<Long> failedAndRemovedStores() {
    var unavailable = new TreeSet<>(running ? failedStores : dryRunStores);
    for (StoreInfo store : cluster.stores().all()) {
      if (store.condition() == StoreInfo.Condition.TOMBSTONE) {
        unavailable.add(store.id());
      }
    }
    return unavailable;
  }

  private Map<Long, StoreRecoveryPlan> executePlan(
      UnsafeRecoveryPlan next, Set<Long> surviving, List<SurvivingPeerReport> reports) {
    var unavailable = failedAndRemovedStores();
    var forceLeaders = new HashMap<Long, List<Long>>();
    for (var survivor : next.survivors()) {
      long store = survivor.chosen().store();
      forceLeaders.computeIfAbsent(store, _ -> new ArrayList<>()).add(survivor.region().id());
      var known = cluster.regions().byId(survivor.region().id());
      if (known == null || !known.region().hasQuorumWithout(unavailable::contains)) {
        // Any newer state that PD cached was lost with the failed stores.
        overwriteRegion(survivor.region());
      }
      if (!recoveredRegions.containsKey(survivor.region().id())) {
        recordRecovered(survivor.region(), RecoveryPlanFormatter.describe(survivor));
      }
    }
    var emptyRegions = new HashMap<Long, List<Region>>();
    if (next.survivors().isEmpty() && unchangedRounds >= STABLE_ROUNDS) {
      var ranges = next.holes().stream().flatMap(hole -> splitAtGuards(hole).stream()).toList();
      for (KeyRange hole : ranges) {
        var region = emptyRegionFor(hole, surviving, reports);
        long store = region.peers().getFirst().store();
        emptyRegions.computeIfAbsent(store, _ -> new ArrayList<>()).add(region);
      }
    }
    if (next.isEmpty() && unchangedRounds >= STABLE_ROUNDS) {
      running = false;
      meta.apply(new MetaBatch().put(MetaKeys.RECOVERY_FINISHED, clock.wallMillis()));
      log.atInfo()
          .addKeyValue("regions", recoveredRegions.size())
          .log(
              "unsafe recovery finished; all regions have a quorum again, but committed writes may have been lost");
    }
    return surviving.stream()
        .collect(
            Collectors.toMap(
                Function.identity(),
                store ->
                    new StoreRecoveryPlan(
                        unavailable,
                        forceLeaders.getOrDefault(store, List.of()),
                        emptyRegions.getOrDefault(store, List.of()))));
  }

  /// Keeps the decodable bound that PD knows nearest to each undecodable end of a hole, so that
  /// transactional clients can use the same keys as before ([RegionBounds]). The new Regions have
  /// these bounds too, so later rounds get the same result.
  private List<KeyRange> splitAtGuards(KeyRange hole) {
    var known = new TreeSet<Key>();
    for (var info : cluster.regions().scan(hole, 0)) {
      known.add(info.region().range().start());
      known.add(info.region().range().end());
    }
    known.removeIf(
        key -> key.equals(hole.start()) || !hole.contains(key) || !RegionBounds.isDecodable(key));
    var starts = new TreeSet<>(Set.of(hole.start()));
    if (!known.isEmpty() && !RegionBounds.isDecodable(hole.start())) {
      starts.add(known.first());
    }
    if (!known.isEmpty() && !RegionBounds.isDecodable(hole.end())) {
      starts.add(known.last());
    }
    return starts.stream()
        .map(start ->
            new KeyRange(start, Objects.requireNonNullElse(starts.higher(start), hole.end())))
        .toList();
  }

  private void overwriteRegion(Region region) {
    cluster.regions().forcePut(region);
    meta.apply(cluster.takeUnsavedRegions());
  }

  private void recordRecovered(Region region, String description) {
    recoveredRegions.put(region.id(), description);
    meta.apply(
        new MetaBatch().put(MetaKeys.recoveredRegion(region.id()), description.getBytes(UTF_8)));
    log.atWarn().addKeyValue("region", region.id()).log(description);
  }

  /// The empty Region for a hole, created if there is none yet. It goes to the store with the
  /// fewest peers, preferring stores without a stale peer in that range.
  private Region emptyRegionFor(
      KeyRange hole, Set<Long> surviving, List<SurvivingPeerReport> reports) {
    for (Region region : created) {
      if (region.range().equals(hole) && surviving.contains(region.peers().getFirst().store())) {
        return region;
      }
    }
    var occupied =
        reports.stream()
            .filter(entry -> entry.region().range().overlaps(hole))
            .map(SurvivingPeerReport::store)
            .collect(Collectors.toSet());
    long store =
        surviving.stream()
            .min(
                Comparator.comparing((Long id) -> occupied.contains(id))
                    .thenComparingInt(id -> cluster.regions().storeTotals(id).peers()))
            .orElseThrow();
    var before = cluster.regions().scan(hole, 0);
    long version =
        before.stream().mapToLong(info -> info.region().epoch().version()).max().orElse(0) + 1;
    long id = ids.next(2);
    var region =
        new Region(
            id, hole, new Epoch(1, version), List.of(new Peer(id + 1, store, Peer.Role.VOTER)));
    created.add(region);
    meta.apply(new MetaBatch().put(MetaKeys.newRegion(id), RegionCodec.toBytes(region)));
    recordRecovered(
        region,
        RecoveryPlanFormatter.describe(region, before.stream().map(RegionInfo::region).toList())
            + RecoveryPlanFormatter.describeOutdated(hole, reports));
    overwriteRegion(region);
    return region;
  }
}
