package dev.cairn.pd.cluster;

import dev.cairn.base.env.Clock;
import dev.cairn.base.error.CairnException;
import dev.cairn.pd.config.HealthConfig;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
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
/// ([RaftCluster#putStore]). Otherwise the old store is presumed dead and immediately becomes a
/// physically destroyed tombstone, so its replicas are replaced without waiting for
/// `max-store-down-time`. If it was only partitioned from PD, it learns that it is a tombstone. Its
/// replicas are removed by conf changes, which need a quorum, so a wrong guess loses no
/// acknowledged write. (Upstream rejects the address until the old store is deleted manually.)
///
/// A known store that moves to the address of a disconnected one replaces nothing: the other may be
/// moving too. That one keeps the address in its record until it registers again.
///
/// The ids of purged stores are kept forever, at a few bytes each, so that such a store is reported
/// as removed and cannot register again.
///
/// Time since the last heartbeat uses the monotonic clock and counts from PD's start if there has
/// been none, so restarting PD never makes a store look dead.
public final class StoresInfo {
  /// A store is disconnected after this long without a heartbeat.
  public static final Duration DISCONNECTED_AFTER = Duration.ofSeconds(20);

  private static final Logger log = LoggerFactory.getLogger(StoresInfo.class);
  private static final Set<String> ENGINE_LABELS = Set.of("engine", "engine_role");
  private static final long SAVE_HEARTBEAT_EVERY_MILLIS = Duration.ofMinutes(5).toMillis();

  private final MetaStore meta;
  private final Clock clock;
  private long downAfterMillis;
  private final long startedNanos;
  private final TreeMap<Long, Entry> entries = new TreeMap<>();
  private final TreeSet<Long> purged = new TreeSet<>();
  private final StoreLimiter limits;
  private List<String> requiredLabels = List.of();
  private LongPredicate formatMatches = _ -> true;

  /// Loads the stores from `meta`. A store is Down after `maxDownTime` without a heartbeat.
  public StoresInfo(MetaStore meta, Clock clock, Duration maxDownTime) {
    this.meta = meta;
    this.clock = clock;
    this.downAfterMillis = maxDownTime.toMillis();
    this.startedNanos = clock.monotonicNanos();
    this.limits = new StoreLimiter(meta, clock);
    for (var pair : meta.range(MetaKeys.PURGED_STORES, Integer.MAX_VALUE)) {
      purged.add(MetaKeys.id(pair.key()));
    }
    for (var pair : meta.range(MetaKeys.STORES, Integer.MAX_VALUE)) {
      var store = MetapbCodec.decodeStore(pair.key(), pair.value());
      entries.put(store.id(), new Entry(store));
    }
  }

  /// Sets how long a store may miss heartbeats before it is Down.
  public void setMaxDownTime(Duration maxDownTime) {
    downAfterMillis = maxDownTime.toMillis();
  }

  /// Requires stores to have exactly these label keys, apart from engine labels and the name. An
  /// empty list allows any.
  public void requireLabels(List<String> keys) {
    requiredLabels = List.copyOf(keys);
  }

  /// Sets the source of [StoreInfo#formatMatches].
  void setFormatCheck(LongPredicate check) {
    formatMatches = check;
  }

  private @Nullable String validateLabels(long id, List<StoreMeta.Label> labels) {
    var keys = new TreeSet<String>();
    labels.stream()
        .filter(label -> !label.value().isEmpty())
        .forEach(label -> keys.add(label.key()));
    keys.removeAll(ENGINE_LABELS);
    if (!requiredLabels.contains(StoreMeta.NAME_LABEL)) {
      keys.remove(StoreMeta.NAME_LABEL);
    }
    return requiredLabels.isEmpty() || keys.equals(new TreeSet<>(requiredLabels))
        ? null
        : "store %d has the labels %s, but strictly-match-label requires exactly the location-labels %s"
            .formatted(id, keys, requiredLabels);
  }

  /// The store with that id, or null.
  public @Nullable StoreInfo get(long id) {
    var entry = entries.get(id);
    return entry == null ? null : toStoreInfo(entry);
  }

  /// Like [#get], but returns a tombstone for a purged store, whose id a Region may still list.
  public @Nullable StoreInfo getIncludingPurged(long id) {
    return isPurged(id) ? StoreInfo.purged(id) : get(id);
  }

  /// Whether the store was removed and its record purged.
  public boolean isPurged(long id) {
    return purged.contains(id);
  }

  /// Whether the store was removed, or its data declared lost.
  boolean isGone(long id) {
    var entry = entries.get(id);
    return entry == null
        ? isPurged(id)
        : entry.meta.state() == StoreMeta.State.TOMBSTONE || entry.meta.physicallyDestroyed();
  }

  /// Whether the store is unknown, a tombstone, or has sent no heartbeat for [#DISCONNECTED_AFTER].
  public boolean isUnreachable(long id) {
    var entry = entries.get(id);
    return entry == null
        || entry.meta.state() == StoreMeta.State.TOMBSTONE
        || millisSinceHeartbeat(entry) >= DISCONNECTED_AFTER.toMillis();
  }

  /// All stores including tombstones, ordered by id.
  public List<StoreInfo> all() {
    return entries.values().stream().map(this::toStoreInfo).toList();
  }

  /// Validates a `PutStore` request against the registered stores. Changes nothing.
  public PutStoreResult checkPut(StoreMeta store) {
    if (store.id() == 0) {
      return new PutStoreResult.Invalid("invalid put store: id must not be 0");
    }
    if (store.address().isEmpty()) {
      return new PutStoreResult.Invalid("invalid put store " + store.id() + ": address is empty");
    }
    var known = entries.get(store.id());
    boolean isTombstone = known != null && known.meta.state() == StoreMeta.State.TOMBSTONE;
    if (isTombstone || isPurged(store.id())) {
      return new PutStoreResult.IsTombstone(store.id());
    }
    if (known != null && known.heartbeatSeen && !known.meta.address().equals(store.address())) {
      long remainingMillis = DISCONNECTED_AFTER.toMillis() - millisSinceHeartbeat(known);
      if (remainingMillis > 0) {
        return new PutStoreResult.DuplicateStoreId(store, known.meta.address(), remainingMillis);
      }
    }
    var owners = othersAt(store);
    for (Entry other : owners) {
      // A store that restarts at its own address need not wait for one that it displaced earlier.
      boolean displaced =
          known != null && known.meta.address().equals(store.address()) && !other.heartbeatSeen;
      long remainingMillis = DISCONNECTED_AFTER.toMillis() - millisSinceHeartbeat(other);
      if (remainingMillis > 0 && !displaced) {
        return new PutStoreResult.AddressTaken(store, other.meta.id(), remainingMillis);
      }
    }
    // A known store has its own data, so its address says nothing about the previous owner's.
    var replaced =
        owners.stream()
            .filter(_ -> known == null)
            .map(other -> toStoreInfo(other).meta())
            .max(Comparator.comparingLong(StoreMeta::lastHeartbeatMillis))
            .map(last -> List.of(last.id()))
            .orElse(List.of());
    var labels = known == null ? store.labels() : mergeLabels(known.meta.labels(), store.labels());
    var error = validateLabels(store.id(), labels);
    return error == null
        ? new PutStoreResult.Accepted(replaced)
        : new PutStoreResult.Invalid("invalid put store: " + error);
  }

  /// The other stores whose last known address is that of `store`.
  private List<Entry> othersAt(StoreMeta store) {
    return entries.values().stream()
        .filter(other ->
            other.meta.id() != store.id()
                && other.meta.state() != StoreMeta.State.TOMBSTONE
                && !other.meta.physicallyDestroyed()
                && other.meta.address().equals(store.address()))
        .toList();
  }

  /// Registers a store that [#checkPut] accepted. The caller must persist `batch` before
  /// responding.
  ///
  /// @param initialState the initial state if the store is new
  void register(
      StoreMeta store,
      StoreMeta.State initialState,
      PutStoreResult.Accepted accepted,
      MetaBatch batch) {
    for (long id : accepted.replaced()) {
      var old = Objects.requireNonNull(entries.get(id));
      if (StoreStateMachine.transition(old.meta, StoreEvent.REPLACED)
          instanceof StoreChangeResult.Done(var tombstone)) {
        old.meta = tombstone;
      }
      save(old, batch);
      log.atWarn()
          .addKeyValue("store", id)
          .addKeyValue("address", store.address())
          .addKeyValue("replaced_by", store.id())
          .log(
              "store marked as tombstone because a new store started at its address; its replicas"
                  + " will be replaced");
    }
    var entry = entries.get(store.id());
    if (entry == null) {
      entry = new Entry(store.withState(initialState, false));
      entries.put(store.id(), entry);
      log.atInfo()
          .addKeyValue("store", store.id())
          .addKeyValue("address", store.address())
          .addKeyValue("version", store.build().version())
          .log("store registered");
    } else {
      if (store.startTimestamp() != entry.meta.startTimestamp()) {
        entry.startsSinceHeartbeat++;
      }
      // Keep labels set through the API unless the store overrides them.
      entry.meta =
          store
              .withLabels(mergeLabels(entry.meta.labels(), store.labels()))
              .withState(entry.meta.state(), entry.meta.physicallyDestroyed());
    }
    recordHeartbeat(entry);
    save(entry, batch);
  }

  /// Records a store heartbeat.
  public StoreHeartbeatResult heartbeat(long id, StoreStats stats) {
    var entry = entries.get(id);
    if (entry == null) {
      return isPurged(id) ? StoreHeartbeatResult.TOMBSTONE : StoreHeartbeatResult.UNKNOWN;
    }
    if (entry.meta.state() == StoreMeta.State.TOMBSTONE) {
      return StoreHeartbeatResult.TOMBSTONE;
    }
    entry.stats = stats;
    entry.startsSinceHeartbeat = 0;
    recordHeartbeat(entry);
    long unsavedMillis = Math.abs(entry.heartbeatMillis - entry.meta.lastHeartbeatMillis());
    if (unsavedMillis >= SAVE_HEARTBEAT_EVERY_MILLIS) {
      entry.unsaved = true;
    }
    return StoreHeartbeatResult.ACCEPTED;
  }

  /// The result that `event` would have on the store. Changes nothing.
  public StoreChangeResult previewEvent(long id, StoreEvent event) {
    var entry = entries.get(id);
    return entry == null ? notFoundOrRemoved(id) : StoreStateMachine.transition(entry.meta, event);
  }

  /// Applies `event` to the store. Durable when this returns.
  public StoreChangeResult applyEvent(long id, StoreEvent event) {
    var outcome = previewEvent(id, event);
    var entry = entries.get(id);
    if (entry != null
        && outcome instanceof StoreChangeResult.Done(var next)
        && !next.equals(entry.meta)) {
      persist(entry, next);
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
  public StoreChangeResult setLabels(long id, List<StoreMeta.Label> labels, boolean replace) {
    var entry = entries.get(id);
    if (entry == null) {
      return notFoundOrRemoved(id);
    }
    var next = replace ? labels : mergeLabels(entry.meta.labels(), labels);
    var error = validateLabels(id, next);
    if (error != null) {
      return new StoreChangeResult.Refused(error);
    }
    persist(entry, entry.meta.withLabels(next));
    return new StoreChangeResult.Done(entry.meta);
  }

  /// The weights and store limits.
  public StoreLimiter limits() {
    return limits;
  }

  /// Sets weights and limits of a store. Durable when this returns.
  public StoreChangeResult updateTuning(long id, UnaryOperator<StoreTuning> change) {
    var entry = entries.get(id);
    if (entry == null) {
      return notFoundOrRemoved(id);
    }
    limits.setTuning(id, change.apply(limits.persistedTuning(id)));
    return new StoreChangeResult.Done(entry.meta);
  }

  /// Deletes the records of the tombstones that `empty` accepts, keeping only their ids. Durable
  /// when this returns.
  ///
  /// @return the tombstones that remain
  public List<Long> purge(LongPredicate empty) {
    var batch = new MetaBatch();
    var purgedIds = new ArrayList<Long>();
    var remaining = new ArrayList<Long>();
    for (Entry entry : entries.values()) {
      long id = entry.meta.id();
      if (entry.meta.state() != StoreMeta.State.TOMBSTONE) {
        continue;
      }
      if (empty.test(id)) {
        purgedIds.add(id);
        limits.remove(id, batch.delete(MetaKeys.store(id)));
        batch.put(MetaKeys.purgedStore(id), clock.wallMillis());
      } else {
        remaining.add(id);
      }
    }
    meta.apply(batch);
    purged.addAll(purgedIds);
    purgedIds.forEach(entries::remove);
    if (!purgedIds.isEmpty()) {
      log.atInfo()
          .addKeyValue("stores", purgedIds)
          .log("purged tombstone stores; their ids remain reserved");
    }
    return List.copyOf(remaining);
  }

  private StoreChangeResult notFoundOrRemoved(long id) {
    return isPurged(id) ? new StoreChangeResult.Removed(id) : new StoreChangeResult.Unknown(id);
  }

  private void persist(Entry entry, StoreMeta next) {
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

  private static List<StoreMeta.Label> mergeLabels(
      List<StoreMeta.Label> old, List<StoreMeta.Label> newer) {
    var byKey = new TreeMap<String, StoreMeta.Label>();
    old.forEach(label -> byKey.put(label.key(), label));
    newer.forEach(label -> byKey.put(label.key(), label));
    return List.copyOf(byKey.values());
  }

  /// Logs every change of condition since the last call.
  public void logConditionChanges() {
    for (Entry entry : entries.values()) {
      var now = toStoreInfo(entry).condition();
      if (now != entry.loggedCondition) {
        logChange(entry, now);
        entry.loggedCondition = now;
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

  private void logChange(Entry entry, StoreInfo.Condition now) {
    var line =
        switch (now) {
          case UP, OFFLINE, TOMBSTONE -> log.atInfo();
          case DISCONNECTED, DOWN -> log.atWarn();
        };
    line =
        line.addKeyValue("store", entry.meta.id())
            .addKeyValue("address", entry.meta.address())
            .addKeyValue("silent_ms", millisSinceHeartbeat(entry));
    switch (now) {
      case UP -> line.log("store is up");
      case DISCONNECTED ->
          line.log(
              "store is disconnected; check its process. Its replicas are replaced after"
                  + " max-store-down-time");
      case DOWN ->
          line.log("store is down; its replicas will be replaced if other stores are available");
      case OFFLINE -> line.log("store is offline");
      case TOMBSTONE -> line.log("store is a tombstone");
    }
  }

  private void recordHeartbeat(Entry entry) {
    entry.heartbeatSeen = true;
    entry.heartbeatNanos = clock.monotonicNanos();
    entry.heartbeatMillis = clock.wallMillis();
  }

  private static void save(Entry entry, MetaBatch batch) {
    if (entry.heartbeatSeen) {
      entry.meta = entry.meta.withLastHeartbeat(entry.heartbeatMillis);
    }
    batch.put(MetaKeys.store(entry.meta.id()), MetapbCodec.encode(entry.meta));
    entry.unsaved = false;
  }

  private StoreInfo toStoreInfo(Entry entry) {
    long elapsedMillis = millisSinceHeartbeat(entry);
    var condition =
        switch (entry.meta.state()) {
          case TOMBSTONE -> StoreInfo.Condition.TOMBSTONE;
          case OFFLINE -> StoreInfo.Condition.OFFLINE;
          case PREPARING, UP -> {
            if (elapsedMillis >= downAfterMillis) {
              yield StoreInfo.Condition.DOWN;
            }
            yield elapsedMillis >= DISCONNECTED_AFTER.toMillis()
                ? StoreInfo.Condition.DISCONNECTED
                : StoreInfo.Condition.UP;
          }
        };
    var shown =
        entry.heartbeatSeen ? entry.meta.withLastHeartbeat(entry.heartbeatMillis) : entry.meta;
    return new StoreInfo(
        shown,
        entry.stats,
        entry.heartbeatSeen,
        elapsedMillis,
        condition,
        limits.tuning(entry.meta.id()),
        limits.allowsAnyAdd(entry.meta.id()),
        formatMatches.test(entry.meta.id()),
        entry.startsSinceHeartbeat);
  }

  private long millisSinceHeartbeat(Entry entry) {
    long since = entry.heartbeatSeen ? entry.heartbeatNanos : startedNanos;
    return (clock.monotonicNanos() - since) / 1_000_000;
  }

  private static final class Entry {
    private StoreMeta meta;
    private StoreStats stats = StoreStats.NONE;
    private boolean heartbeatSeen;
    private long heartbeatNanos;
    private long heartbeatMillis;
    private int startsSinceHeartbeat;
    private boolean unsaved;
    private StoreInfo.Condition loggedCondition = StoreInfo.Condition.UP;

    Entry(StoreMeta meta) {
      this.meta = meta;
      if (meta.state() == StoreMeta.State.TOMBSTONE) {
        loggedCondition = StoreInfo.Condition.TOMBSTONE;
      }
    }
  }

  /// How long a store may send no heartbeat before it is shown as dead.
  public static Duration silenceMax(HealthConfig health) {
    return Collections.min(List.of(health.leaseTtl(), DISCONNECTED_AFTER));
  }
}
