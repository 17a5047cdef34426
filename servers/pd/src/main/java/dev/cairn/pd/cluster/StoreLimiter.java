package dev.cairn.pd.cluster;

import dev.cairn.base.env.Clock;
import dev.cairn.pd.config.TtlConfig;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaStore;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// The configured weights and store limits, and each store's token buckets. The buckets are not
/// persisted. Not thread-safe.
public final class StoreLimiter {
  /// The pseudo store id for the default that applies to stores without their own setting.
  public static final long ALL = 0;

  /// Enough to keep a store receiving while other snapshots are built and installed.
  private static final int REBUILDS_MAX = 4;

  private final MetaStore meta;
  private final Clock clock;
  private final TtlConfig ttlConfig;
  private final TreeMap<Long, StoreTuning> tunings = new TreeMap<>();
  private final Map<Long, EnumMap<StoreLimitType, StoreLimit>> limits = new HashMap<>();

  private final Map<Long, Integer> rebuilds = new HashMap<>();

  StoreLimiter(MetaStore meta, Clock clock) {
    this.meta = meta;
    this.clock = clock;
    this.ttlConfig = new TtlConfig(meta, clock, "store-limit-for-now");
    for (var pair : meta.range(MetaKeys.STORE_TUNINGS, Integer.MAX_VALUE)) {
      tunings.put(MetaKeys.id(pair.key()), StoreTuning.decode(pair.key(), pair.value()));
    }
  }

  /// The store's effective settings, including TTL overrides.
  public StoreTuning tuning(long store) {
    var tuning = persistedTuning(store);
    var overrides = ttlConfig.active();
    for (StoreLimitType type :
        overrides.isEmpty() ? List.<StoreLimitType>of() : List.of(StoreLimitType.values())) {
      var rate = overrides.getOrDefault(ttlKey(store, type), overrides.get(ttlKey(ALL, type)));
      tuning = rate == null ? tuning : tuning.withLimit(type, Double.parseDouble(rate));
    }
    return tuning;
  }

  private static String ttlKey(long store, StoreLimitType type) {
    return type.text() + "-" + store;
  }

  /// Overrides a store limit for a TTL; a zero TTL removes the override. Durable when this returns.
  ///
  /// @param store a store id, or 0 for all stores
  public void setLimitWithTtl(long store, StoreLimitType type, double perMinute, Duration ttl) {
    ttlConfig.put(Map.of(ttlKey(store, type), Double.toString(perMinute)), ttl);
  }

  /// The store's settings without TTL overrides.
  StoreTuning persistedTuning(long store) {
    var own = tunings.get(store);
    return own == null ? tunings.getOrDefault(ALL, StoreTuning.DEFAULT) : own;
  }

  /// Replaces the store's settings. Durable when this returns.
  void setTuning(long store, StoreTuning tuning) {
    meta.apply(new MetaBatch().put(MetaKeys.storeTuning(store), tuning.encode()));
    tunings.put(store, tuning);
  }

  /// Sets a limit for all current and future stores. Durable when this returns.
  public void setAllStoresLimit(StoreLimitType type, double perMinute) {
    var next = new TreeMap<>(tunings);
    next.putIfAbsent(ALL, StoreTuning.DEFAULT);
    next.replaceAll((_, tuning) -> tuning.withLimit(type, perMinute));
    var batch = new MetaBatch();
    next.forEach((id, tuning) -> batch.put(MetaKeys.storeTuning(id), tuning.encode()));
    meta.apply(batch);
    tunings.putAll(next);
  }

  /// Whether the limit allows adding or removing a replica of `bytes` now. Removal from an Offline
  /// store is not limited.
  public boolean allows(StoreInfo store, StoreLimitType type, long bytes) {
    boolean draining =
        type == StoreLimitType.REMOVE && store.condition() == StoreInfo.Condition.OFFLINE;
    return draining || allows(store.id(), type, cost(store, type, bytes));
  }

  /// Charges the store limit for adding or removing a replica of `bytes`.
  public void take(StoreInfo store, StoreLimitType type, long bytes) {
    limit(store.id(), type).take(cost(store, type, bytes), clock.monotonicNanos());
  }

  /// Whether the limit allows adding a replica of any size.
  boolean allowsAnyAdd(long store) {
    return allowsRebuild(store) && allows(store, StoreLimitType.ADD, StoreLimit.LARGE_COST);
  }

  /// Whether a user may have chosen the store's limit. A stored record does not say which of its
  /// fields were set.
  public boolean isSetByUser(long store, StoreLimitType type) {
    var overrides = ttlConfig.active();
    return tunings.containsKey(store)
        || tunings.containsKey(ALL)
        || overrides.containsKey(ttlKey(store, type))
        || overrides.containsKey(ttlKey(ALL, type));
  }

  /// Whether another replica of a dead store may be rebuilt on this store.
  public boolean allowsRebuild(long store) {
    return rebuilds.getOrDefault(store, 0) < REBUILDS_MAX;
  }

  public void onRebuildStarted(long store) {
    rebuilds.merge(store, 1, Integer::sum);
  }

  public void onRebuildEnded(long store) {
    rebuilds.computeIfPresent(store, (_, count) -> count > 1 ? count - 1 : null);
  }

  /// Whether a replica of this size counts towards no limit.
  public static boolean isFree(long bytes) {
    return StoreLimit.cost(bytes) == 0;
  }

  /// Drops the store's settings and adds their deletion to `batch`.
  void remove(long store, MetaBatch batch) {
    batch.delete(MetaKeys.storeTuning(store));
    tunings.remove(store);
    limits.remove(store);
  }

  private boolean allows(long store, StoreLimitType type, long cost) {
    return limit(store, type).allows(cost, clock.monotonicNanos());
  }

  /// Removal from a Down store is cheap, because the store does no work for it.
  private static long cost(StoreInfo store, StoreLimitType type, long bytes) {
    long cost = StoreLimit.cost(bytes);
    boolean removingFromDownStore =
        type == StoreLimitType.REMOVE && store.condition() == StoreInfo.Condition.DOWN;
    return removingFromDownStore ? Math.min(cost, StoreLimit.SMALL_COST) : cost;
  }

  private StoreLimit limit(long store, StoreLimitType type) {
    var limit =
        Objects.requireNonNull(limits.computeIfAbsent(store, this::newFullBuckets).get(type));
    limit.setRate(tuning(store).limit(type), clock.monotonicNanos());
    return limit;
  }

  private EnumMap<StoreLimitType, StoreLimit> newFullBuckets(long store) {
    var buckets = new EnumMap<StoreLimitType, StoreLimit>(StoreLimitType.class);
    for (StoreLimitType type : StoreLimitType.values()) {
      buckets.put(type, new StoreLimit(tuning(store).limit(type)));
    }
    return buckets;
  }
}
