package dev.cairn.pd.rescue;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.RegionBounds;
import dev.cairn.base.env.Clock;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.pd.cluster.Cluster;
import dev.cairn.pd.cluster.MetapbCodec;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.Store;
import dev.cairn.pd.cluster.StoreEvent;
import dev.cairn.pd.meta.IdAllocator;
import dev.cairn.pd.meta.MetaBatch;
import dev.cairn.pd.meta.MetaKeys;
import dev.cairn.pd.meta.MetaStore;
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
/// ([RescuePlan]) are computed from those reports alone, and each store receives its part. If a
/// store or PD crashes, the next round resumes from the actual state. PD persists the failed stores
/// and the empty Regions it created, so that no key range is assigned twice.
///
/// Not thread-safe: the driver holds its lock.
public final class Rescue {
  private static final Logger log = LoggerFactory.getLogger(Rescue.class);

  /// A dry run expires unless the client requests it again within this time.
  private static final Duration INTEREST = Duration.ofSeconds(15);

  /// Reports are not simultaneous, so a range counts as lost only after this many rounds with the
  /// same plan.
  private static final int ROUNDS_TO_BE_CERTAIN = 3;

  private final MetaStore meta;
  private final Clock clock;
  private final IdAllocator ids;
  private final Cluster cluster;
  private final TreeSet<Long> lost = new TreeSet<>();
  private final Map<Long, String> done = new TreeMap<>();
  private final List<Region> created = new ArrayList<>();
  private boolean running;
  private Set<Long> supposed = Set.of();
  private long interestEndsNanos;
  private final Map<Long, List<Remains>> told = new HashMap<>();
  private @Nullable RescuePlan plan;
  private int rounds;
  private Map<Long, RescueOrder> orders = Map.of();

  /// Loads the state from `meta`, resuming an unfinished recovery.
  public Rescue(MetaStore meta, Clock clock, IdAllocator ids, Cluster cluster) {
    this.meta = meta;
    this.clock = clock;
    this.ids = ids;
    this.cluster = cluster;
    for (var store : meta.range(MetaKeys.LOST_STORES, Integer.MAX_VALUE)) {
      lost.add(MetaKeys.id(store.key()));
    }
    for (var one : meta.range(MetaKeys.RESCUED_REGIONS, Integer.MAX_VALUE)) {
      done.put(MetaKeys.id(one.key()), new String(one.value(), UTF_8));
    }
    for (var one : meta.range(MetaKeys.NEW_REGIONS, Integer.MAX_VALUE)) {
      created.add(MetapbCodec.decodeRegion(one.key(), one.value()));
    }
    this.running = !lost.isEmpty() && meta.get(MetaKeys.RESCUE_FINISHED) == null;
  }

  /// Why the stores cannot be declared failed; empty if they can.
  public Optional<String> refuse(Set<Long> stores) {
    if (stores.isEmpty()) {
      return Optional.of("no stores specified");
    }
    for (long id : stores) {
      var store = cluster.stores().orPurged(id);
      if (store == null) {
        return Optional.of("store " + Long.toUnsignedString(id) + " not found");
      }
      if (!cluster.stores().isSilent(id)) {
        return Optional.of(
            "store %d may be alive: its last heartbeat was %d s ago; shut it down permanently, and retry once it is Disconnected"
                .formatted(id, store.silenceMillis() / 1000));
      }
    }
    return living(stores).isEmpty() ? Optional.of("no store would be left") : Optional.empty();
  }

  /// Starts or renews a dry run that assumes the stores have failed; see [#progress]. Ignored
  /// during a recovery.
  public void suppose(Set<Long> stores) {
    if (running) {
      return;
    }
    if (!supposed.equals(stores)) {
      supposed = Set.copyOf(stores);
      forgetWhatWasTold();
    }
    interestEndsNanos = clock.monotonicNanos() + INTEREST.toNanos();
  }

  /// Starts unsafe recovery: the stores irreversibly become tombstones, and Regions that have no
  /// quorum without them are recovered, possibly losing committed writes. Call only if [#refuse]
  /// returns empty.
  public void begin(Set<Long> stores) {
    var batch = new MetaBatch();
    if (!running) {
      lost.forEach(store -> batch.delete(MetaKeys.lostStore(store)));
      done.keySet().forEach(region -> batch.delete(MetaKeys.rescuedRegion(region)));
      created.forEach(region -> batch.delete(MetaKeys.newRegion(region.id())));
      lost.clear();
      done.clear();
      created.clear();
    }
    for (long store : stores) {
      cluster.stores().change(store, StoreEvent.LOST);
      lost.add(store);
      batch.put(MetaKeys.lostStore(store), clock.wallMillis());
    }
    meta.apply(batch.delete(MetaKeys.RESCUE_FINISHED));
    running = true;
    supposed = Set.of();
    forgetWhatWasTold();
    log.atWarn()
        .addKeyValue("stores", lost)
        .log(
            "unsafe recovery started; the failed stores are removed and committed writes may be lost");
  }

  private void forgetWhatWasTold() {
    told.clear();
    plan = null;
    rounds = 0;
    orders = Map.of();
  }

  /// Records a store's peer reports.
  public void told(long store, List<Remains> remains) {
    told.put(store, List.copyOf(remains));
  }

  public Progress progress() {
    boolean planned = !running && isSupposing();
    var state =
        running
            ? Progress.State.RUNNING
            : planned
                ? Progress.State.PLANNED
                : lost.isEmpty() ? Progress.State.NONE : Progress.State.FINISHED;
    var about = planned ? supposed : lost;
    var awaited = new TreeSet<Long>();
    if (running || planned) {
      awaited.addAll(living(about));
      awaited.removeAll(told.keySet());
    }
    return new Progress(state, about, awaited, plan, List.copyOf(done.values()));
  }

  private boolean isSupposing() {
    return !supposed.isEmpty() && clock.monotonicNanos() - interestEndsNanos < 0;
  }

  private Set<Long> living(Set<Long> without) {
    return cluster.stores().all().stream()
        .filter(store -> store.condition() != Store.Condition.TOMBSTONE)
        .map(Store::id)
        .filter(id -> !without.contains(id))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// Advances the recovery or dry run; call once a second. Returns the plan for each surviving
  /// store by id, or nothing if neither is active. Send the plans only once this call's changes are
  /// durable.
  public Map<Long, RescueOrder> step() {
    if (!running && !isSupposing()) {
      forgetWhatWasTold();
      return Map.of();
    }
    var living = living(running ? lost : supposed);
    if (told.keySet().containsAll(living)) {
      var before = plan;
      var remains = remains(living);
      var next = RescuePlan.of(gone(), remains);
      plan = next;
      told.clear();
      rounds = next.equals(before) ? rounds + 1 : 1;
      if (running) {
        orders = act(next, living, remains);
      }
    }
    return living.stream()
        .collect(
            Collectors.toMap(
                Function.identity(),
                store ->
                    orders.getOrDefault(store, new RescueOrder(Set.of(), List.of(), List.of()))));
  }

  private List<Remains> remains(Set<Long> living) {
    return living.stream()
        .map(store -> told.getOrDefault(store, List.of()))
        .flatMap(Collection::stream)
        .toList();
  }

  /// The failed stores and all earlier tombstones, on which a Region may still have peers.
  private Set<Long> gone() {
    var gone = new TreeSet<>(running ? lost : supposed);
    for (Store store : cluster.stores().all()) {
      if (store.condition() == Store.Condition.TOMBSTONE) {
        gone.add(store.id());
      }
    }
    return gone;
  }

  private Map<Long, RescueOrder> act(RescuePlan next, Set<Long> living, List<Remains> remains) {
    var gone = gone();
    var lead = new HashMap<Long, List<Long>>();
    for (var survivor : next.survivors()) {
      long store = survivor.chosen().store();
      lead.computeIfAbsent(store, _ -> new ArrayList<>()).add(survivor.region().id());
      var known = cluster.regions().byId(survivor.region().id());
      if (known == null || !known.region().hasQuorumWithout(gone::contains)) {
        // Any newer state that PD cached was lost with the failed stores.
        restore(survivor.region());
      }
      if (!done.containsKey(survivor.region().id())) {
        note(survivor.region(), Descriptions.of(survivor));
      }
    }
    var create = new HashMap<Long, List<Region>>();
    if (next.survivors().isEmpty() && rounds >= ROUNDS_TO_BE_CERTAIN) {
      var ranges = next.holes().stream().flatMap(hole -> splitAtGuards(hole).stream()).toList();
      for (KeyRange hole : ranges) {
        var region = regionFor(hole, living, remains);
        long store = region.peers().getFirst().store();
        create.computeIfAbsent(store, _ -> new ArrayList<>()).add(region);
      }
    }
    if (next.isEmpty() && rounds >= ROUNDS_TO_BE_CERTAIN) {
      running = false;
      meta.apply(new MetaBatch().put(MetaKeys.RESCUE_FINISHED, clock.wallMillis()));
      log.atInfo()
          .addKeyValue("regions", done.size())
          .log(
              "unsafe recovery finished; all regions have a quorum again, but committed writes may have been lost");
    }
    return living.stream()
        .collect(
            Collectors.toMap(
                Function.identity(),
                store ->
                    new RescueOrder(
                        gone,
                        lead.getOrDefault(store, List.of()),
                        create.getOrDefault(store, List.of()))));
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

  private void restore(Region region) {
    cluster.regions().restore(region);
    meta.apply(cluster.takeUnsavedRegions());
  }

  private void note(Region region, String what) {
    done.put(region.id(), what);
    meta.apply(new MetaBatch().put(MetaKeys.rescuedRegion(region.id()), what.getBytes(UTF_8)));
    log.atWarn().addKeyValue("region", region.id()).log(what);
  }

  /// The empty Region for a hole, created if there is none yet. It goes to the store with the
  /// fewest peers, preferring stores without a stale peer in that range.
  private Region regionFor(KeyRange hole, Set<Long> living, List<Remains> remains) {
    for (Region region : created) {
      if (region.range().equals(hole) && living.contains(region.peers().getFirst().store())) {
        return region;
      }
    }
    var occupied =
        remains.stream()
            .filter(one -> one.region().range().overlaps(hole))
            .map(Remains::store)
            .collect(Collectors.toSet());
    long store =
        living.stream()
            .min(
                Comparator.comparing((Long id) -> occupied.contains(id))
                    .thenComparingInt(id -> cluster.regions().tally(id).peers()))
            .orElseThrow();
    var before = cluster.regions().scan(hole, 0);
    long version =
        before.stream().mapToLong(info -> info.region().epoch().version()).max().orElse(0) + 1;
    long id = ids.next(2);
    var region =
        new Region(
            id, hole, new Epoch(1, version), List.of(new Peer(id + 1, store, Peer.Role.VOTER)));
    created.add(region);
    meta.apply(new MetaBatch().put(MetaKeys.newRegion(id), MetapbCodec.encode(region)));
    note(region, Descriptions.of(region, before.stream().map(RegionInfo::region).toList()));
    restore(region);
    return region;
  }
}
