package dev.cairn.pd.cluster;

import dev.cairn.base.env.Clock;
import dev.cairn.base.error.CairnException;
import dev.cairn.pd.meta.MetaBatch;
import dev.cairn.pd.meta.MetaKeys;
import dev.cairn.pd.meta.MetaStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The registry of the cluster's stores. Not thread-safe.
///
/// Two live stores never share an address. A new store at a known store's address is rejected while
/// the old one sends heartbeats, may still lead a Region, or is needed for a quorum
/// ([Cluster#putStore]). Otherwise the old store is presumed dead and immediately becomes a
/// physically destroyed tombstone, so its replicas are replaced without waiting for
/// `max-store-down-time`. If it was only partitioned from PD, it learns that it is a tombstone. Its
/// replicas are removed by conf changes, which need a quorum, so a wrong guess loses no
/// acknowledged write. (Upstream rejects the address until the old store is deleted manually.)
///
/// The ids of purged stores are kept forever, at a few bytes each, so that such a store is reported
/// as removed and cannot register again.
///
/// Time since the last heartbeat uses the monotonic clock and counts from PD's start if there has
/// been none, so restarting PD never makes a store look dead.
public final class Stores {
  /// A store is disconnected after this long without a heartbeat.
  public static final Duration DISCONNECTED_AFTER = Duration.ofSeconds(20);

  private static final Logger log = LoggerFactory.getLogger(Stores.class);
  private static final Set<String> LABELS_OF_ENGINES = Set.of("engine", "engine_role");
  private static final long SAVE_HEARTBEAT_EVERY_MILLIS = Duration.ofMinutes(5).toMillis();

  private final MetaStore meta;
  private final Clock clock;
  private long downAfterMillis;
  private final long startedNanos;
  private final TreeMap<Long, Entry> entries = new TreeMap<>();
  private final TreeSet<Long> purged = new TreeSet<>();
  private final StoreLimits limits;
  private List<String> demandedLabels = List.of();

  /// Loads the stores from `meta`. A store is Down after `maxDownTime` without a heartbeat.
  public Stores(MetaStore meta, Clock clock, Duration maxDownTime) {
    this.meta = meta;
    this.clock = clock;
    this.downAfterMillis = maxDownTime.toMillis();
    this.startedNanos = clock.monotonicNanos();
    this.limits = new StoreLimits(meta, clock);
    for (var pair : meta.range(MetaKeys.PURGED_STORES, Integer.MAX_VALUE)) {
      purged.add(MetaKeys.id(pair.key()));
    }
    for (var pair : meta.range(MetaKeys.STORES, Integer.MAX_VALUE)) {
      var store = MetapbCodec.decodeStore(pair.key(), pair.value());
      entries.put(store.id(), new Entry(store));
    }
  }

  /// Sets how long a store may miss heartbeats before it is Down.
  public void giveUpAfter(Duration maxDownTime) {
    downAfterMillis = maxDownTime.toMillis();
  }

  /// Requires stores to have exactly these label keys, apart from engine labels. An empty list
  /// allows any.
  public void demandLabels(List<String> keys) {
    demandedLabels = List.copyOf(keys);
  }

  private @Nullable String labelFlaw(long id, List<StoreMeta.Label> labels) {
    var keys = new TreeSet<String>();
    labels.stream().filter(label -> !label.value().isEmpty()).forEach(one -> keys.add(one.key()));
    keys.removeAll(LABELS_OF_ENGINES);
    return demandedLabels.isEmpty() || keys.equals(new TreeSet<>(demandedLabels))
        ? null
        : "store %d has the labels %s, but strictly-match-label requires exactly the location-labels %s"
            .formatted(id, keys, demandedLabels);
  }

  /// The store with that id, or null.
  public @Nullable Store get(long id) {
    var entry = entries.get(id);
    return entry == null ? null : view(entry);
  }

  /// Like [#get], but returns a tombstone for a purged store, whose id a Region may still list.
  public @Nullable Store orPurged(long id) {
    return isPurged(id) ? Store.purged(id) : get(id);
  }

  /// Whether the store was removed and its record purged.
  public boolean isPurged(long id) {
    return purged.contains(id);
  }

  /// Whether the store is unknown, a tombstone, or has sent no heartbeat for [#DISCONNECTED_AFTER].
  public boolean isSilent(long id) {
    var entry = entries.get(id);
    return entry == null
        || entry.meta.state() == StoreMeta.State.TOMBSTONE
        || silenceMillis(entry) >= DISCONNECTED_AFTER.toMillis();
  }

  /// All stores including tombstones, ordered by id.
  public List<Store> all() {
    return entries.values().stream().map(this::view).toList();
  }

  /// Validates a `PutStore` request against the registered stores. Changes nothing.
  public StorePut check(StoreMeta store) {
    if (store.id() == 0) {
      return new StorePut.Invalid("invalid put store: id must not be 0");
    }
    if (store.address().isEmpty()) {
      return new StorePut.Invalid("invalid put store " + store.id() + ": address is empty");
    }
    var known = entries.get(store.id());
    boolean gone = known != null && known.meta.state() == StoreMeta.State.TOMBSTONE;
    if (gone || isPurged(store.id())) {
      return new StorePut.IsTombstone(store.id());
    }
    if (known != null && known.heard && !known.meta.address().equals(store.address())) {
      long left = DISCONNECTED_AFTER.toMillis() - silenceMillis(known);
      if (left > 0) {
        return new StorePut.RunsElsewhere(store, known.meta.address(), left);
      }
    }
    var replaced = new ArrayList<Long>();
    for (Entry other : entries.values()) {
      if (other.meta.id() == store.id()
          || other.meta.state() == StoreMeta.State.TOMBSTONE
          || other.meta.physicallyDestroyed()
          || !other.meta.address().equals(store.address())) {
        continue;
      }
      long left = DISCONNECTED_AFTER.toMillis() - silenceMillis(other);
      if (left > 0) {
        return new StorePut.AddressTaken(store, other.meta.id(), left);
      }
      replaced.add(other.meta.id());
    }
    var labels = known == null ? store.labels() : merged(known.meta.labels(), store.labels());
    var flaw = labelFlaw(store.id(), labels);
    return flaw == null
        ? new StorePut.Accepted(List.copyOf(replaced))
        : new StorePut.Invalid("invalid put store: " + flaw);
  }

  /// Registers a store that [#check] accepted. The caller must persist `batch` before responding.
  ///
  /// @param begins the initial state if the store is new
  void take(StoreMeta store, StoreMeta.State begins, StorePut.Accepted accepted, MetaBatch batch) {
    for (long id : accepted.replaced()) {
      var old = Objects.requireNonNull(entries.get(id));
      if (StoreLife.after(old.meta, StoreEvent.REPLACED) instanceof StoreChange.Done(var gone)) {
        old.meta = gone;
      }
      save(old, batch);
      log.atWarn()
          .addKeyValue("store", id)
          .addKeyValue("address", store.address())
          .addKeyValue("replaced_by", store.id())
          .log(
              "store marked as tombstone because a new store started at its address; its replicas will be"
                  + " replaced");
    }
    var entry = entries.get(store.id());
    if (entry == null) {
      entry = new Entry(store.withState(begins, false));
      entries.put(store.id(), entry);
      log.atInfo()
          .addKeyValue("store", store.id())
          .addKeyValue("address", store.address())
          .addKeyValue("version", store.build().version())
          .log("store registered");
    } else {
      // Keep labels set through the API unless the store overrides them.
      entry.meta =
          store
              .withLabels(merged(entry.meta.labels(), store.labels()))
              .withState(entry.meta.state(), entry.meta.physicallyDestroyed());
    }
    hear(entry);
    save(entry, batch);
  }

  /// Records a store heartbeat.
  public StoreBeat heartbeat(long id, StoreStats stats) {
    var entry = entries.get(id);
    if (entry == null) {
      return isPurged(id) ? StoreBeat.TOMBSTONE : StoreBeat.UNKNOWN;
    }
    if (entry.meta.state() == StoreMeta.State.TOMBSTONE) {
      return StoreBeat.TOMBSTONE;
    }
    entry.stats = stats;
    hear(entry);
    long unsavedMillis = Math.abs(entry.heardMillis - entry.meta.lastHeartbeatMillis());
    if (unsavedMillis >= SAVE_HEARTBEAT_EVERY_MILLIS) {
      entry.unsaved = true;
    }
    return StoreBeat.ACCEPTED;
  }

  /// The result that `event` would have on the store. Changes nothing.
  public StoreChange foresee(long id, StoreEvent event) {
    var entry = entries.get(id);
    return entry == null ? missing(id) : StoreLife.after(entry.meta, event);
  }

  /// Applies `event` to the store. Durable when this returns.
  public StoreChange change(long id, StoreEvent event) {
    var outcome = foresee(id, event);
    var entry = entries.get(id);
    if (entry != null
        && outcome instanceof StoreChange.Done(var next)
        && !next.equals(entry.meta)) {
      put(entry, next);
      log.atInfo()
          .addKeyValue("store", id)
          .addKeyValue("address", next.address())
          .addKeyValue("event", event)
          .addKeyValue("state", next.state())
          .log("store state changed");
    }
    return outcome;
  }

  /// Merges `labels` into the store's labels, or with `replace` overwrites them. Durable when this
  /// returns.
  public StoreChange label(long id, List<StoreMeta.Label> labels, boolean replace) {
    var entry = entries.get(id);
    if (entry == null) {
      return missing(id);
    }
    var next = replace ? labels : merged(entry.meta.labels(), labels);
    var flaw = labelFlaw(id, next);
    if (flaw != null) {
      return new StoreChange.Refused(flaw);
    }
    put(entry, entry.meta.withLabels(next));
    return new StoreChange.Done(entry.meta);
  }

  /// The weights and store limits.
  public StoreLimits limits() {
    return limits;
  }

  /// Sets weights and limits of a store. Durable when this returns.
  public StoreChange tune(long id, UnaryOperator<StoreTuning> change) {
    var entry = entries.get(id);
    if (entry == null) {
      return missing(id);
    }
    limits.tune(id, change.apply(limits.kept(id)));
    return new StoreChange.Done(entry.meta);
  }

  /// Deletes the records of the tombstones that `empty` accepts, keeping only their ids. Durable
  /// when this returns.
  ///
  /// @return the tombstones that remain
  public List<Long> purge(LongPredicate empty) {
    var batch = new MetaBatch();
    var gone = new ArrayList<Long>();
    var staying = new ArrayList<Long>();
    for (Entry entry : entries.values()) {
      long id = entry.meta.id();
      if (entry.meta.state() != StoreMeta.State.TOMBSTONE) {
        continue;
      }
      if (empty.test(id)) {
        gone.add(id);
        limits.forget(id, batch.delete(MetaKeys.store(id)));
        batch.put(MetaKeys.purgedStore(id), clock.wallMillis());
      } else {
        staying.add(id);
      }
    }
    meta.apply(batch);
    purged.addAll(gone);
    gone.forEach(entries::remove);
    if (!gone.isEmpty()) {
      log.atInfo()
          .addKeyValue("stores", gone)
          .log("purged tombstone stores; their ids remain reserved");
    }
    return List.copyOf(staying);
  }

  private StoreChange missing(long id) {
    return isPurged(id) ? new StoreChange.Removed(id) : new StoreChange.Unknown(id);
  }

  private void put(Entry entry, StoreMeta next) {
    var before = entry.meta;
    entry.meta = next;
    var batch = new MetaBatch();
    save(entry, batch);
    try {
      meta.apply(batch);
    } catch (CairnException e) {
      entry.meta = before;
      throw e;
    }
  }

  private static List<StoreMeta.Label> merged(
      List<StoreMeta.Label> old, List<StoreMeta.Label> newer) {
    var byKey = new TreeMap<String, StoreMeta.Label>();
    old.forEach(label -> byKey.put(label.key(), label));
    newer.forEach(label -> byKey.put(label.key(), label));
    return List.copyOf(byKey.values());
  }

  /// Logs every change of condition since the last call.
  public void watch() {
    for (Entry entry : entries.values()) {
      var now = view(entry).condition();
      if (now != entry.logged) {
        logChange(entry, now);
        entry.logged = now;
      }
    }
  }

  /// Adds the unsaved changes from heartbeats to `batch`.
  void collectUnsaved(MetaBatch batch) {
    for (Entry entry : entries.values()) {
      if (entry.unsaved) {
        save(entry, batch);
      }
    }
  }

  private void logChange(Entry entry, Store.Condition now) {
    var line =
        switch (now) {
          case UP, OFFLINE, TOMBSTONE -> log.atInfo();
          case DISCONNECTED, DOWN -> log.atWarn();
        };
    line =
        line.addKeyValue("store", entry.meta.id())
            .addKeyValue("address", entry.meta.address())
            .addKeyValue("silent_ms", silenceMillis(entry));
    switch (now) {
      case UP -> line.log("store is up");
      case DISCONNECTED ->
          line.log(
              "store is disconnected; check its process. Its replicas are replaced after max-store-down-time");
      case DOWN ->
          line.log("store is down; its replicas will be replaced if other stores are available");
      case OFFLINE -> line.log("store is offline");
      case TOMBSTONE -> line.log("store is a tombstone");
    }
  }

  private void hear(Entry entry) {
    entry.heard = true;
    entry.heardNanos = clock.monotonicNanos();
    entry.heardMillis = clock.wallMillis();
  }

  private static void save(Entry entry, MetaBatch batch) {
    if (entry.heard) {
      entry.meta = entry.meta.withLastHeartbeat(entry.heardMillis);
    }
    batch.put(MetaKeys.store(entry.meta.id()), MetapbCodec.encode(entry.meta));
    entry.unsaved = false;
  }

  private Store view(Entry entry) {
    long silence = silenceMillis(entry);
    var condition =
        switch (entry.meta.state()) {
          case TOMBSTONE -> Store.Condition.TOMBSTONE;
          case OFFLINE -> Store.Condition.OFFLINE;
          case PREPARING, UP -> {
            if (silence >= downAfterMillis) {
              yield Store.Condition.DOWN;
            }
            yield silence >= DISCONNECTED_AFTER.toMillis()
                ? Store.Condition.DISCONNECTED
                : Store.Condition.UP;
          }
        };
    var shown = entry.heard ? entry.meta.withLastHeartbeat(entry.heardMillis) : entry.meta;
    return new Store(
        shown,
        entry.stats,
        entry.heard,
        silence,
        condition,
        limits.tuning(entry.meta.id()),
        limits.takesAny(entry.meta.id()));
  }

  private long silenceMillis(Entry entry) {
    long since = entry.heard ? entry.heardNanos : startedNanos;
    return (clock.monotonicNanos() - since) / 1_000_000;
  }

  private static final class Entry {
    private StoreMeta meta;
    private StoreStats stats = StoreStats.NONE;
    private boolean heard;
    private long heardNanos;
    private long heardMillis;
    private boolean unsaved;
    private Store.Condition logged = Store.Condition.UP;

    Entry(StoreMeta meta) {
      this.meta = meta;
      if (meta.state() == StoreMeta.State.TOMBSTONE) {
        logged = Store.Condition.TOMBSTONE;
      }
    }
  }
}
