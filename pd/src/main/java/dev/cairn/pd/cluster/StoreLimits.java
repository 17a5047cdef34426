package dev.cairn.pd.cluster;

import dev.cairn.base.env.Clock;
import dev.cairn.pd.config.PassingValues;
import dev.cairn.pd.meta.MetaBatch;
import dev.cairn.pd.meta.MetaKeys;
import dev.cairn.pd.meta.MetaStore;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// The configured weights and store limits, and each store's token buckets. The buckets are not
/// persisted. Not thread-safe.
public final class StoreLimits {
  /// The pseudo store id for the default that applies to stores without their own setting.
  public static final long ALL = 0;

  private final MetaStore meta;
  private final Clock clock;
  private final PassingValues passing;
  private final TreeMap<Long, StoreTuning> tunings = new TreeMap<>();
  private final Map<Long, EnumMap<PeerMove, StoreLimit>> limits = new HashMap<>();

  StoreLimits(MetaStore meta, Clock clock) {
    this.meta = meta;
    this.clock = clock;
    this.passing = new PassingValues(meta, clock, "store-limit-for-now");
    for (var pair : meta.range(MetaKeys.STORE_TUNINGS, Integer.MAX_VALUE)) {
      tunings.put(MetaKeys.id(pair.key()), StoreTuning.decode(pair.key(), pair.value()));
    }
  }

  /// The store's effective settings, including TTL overrides.
  public StoreTuning tuning(long store) {
    var tuning = kept(store);
    var now = passing.now();
    for (PeerMove move : now.isEmpty() ? List.<PeerMove>of() : List.of(PeerMove.values())) {
      var rate = now.getOrDefault(nameForNow(store, move), now.get(nameForNow(ALL, move)));
      tuning = rate == null ? tuning : tuning.withLimit(move, Double.parseDouble(rate));
    }
    return tuning;
  }

  private static String nameForNow(long store, PeerMove move) {
    return move.text() + "-" + store;
  }

  /// Overrides a store limit for a TTL; a zero TTL removes the override. Durable when this returns.
  ///
  /// @param store a store id, or 0 for all stores
  public void limitForNow(long store, PeerMove move, double perMinute, Duration time) {
    passing.put(Map.of(nameForNow(store, move), Double.toString(perMinute)), time);
  }

  /// The store's settings without TTL overrides.
  StoreTuning kept(long store) {
    var own = tunings.get(store);
    return own == null ? tunings.getOrDefault(ALL, StoreTuning.DEFAULT) : own;
  }

  /// Replaces the store's settings. Durable when this returns.
  void tune(long store, StoreTuning tuning) {
    meta.apply(new MetaBatch().put(MetaKeys.storeTuning(store), tuning.encode()));
    tunings.put(store, tuning);
  }

  /// Sets a limit for all current and future stores. Durable when this returns.
  public void limitAll(PeerMove move, double perMinute) {
    var next = new TreeMap<>(tunings);
    next.putIfAbsent(ALL, StoreTuning.DEFAULT);
    next.replaceAll((_, tuning) -> tuning.withLimit(move, perMinute));
    var batch = new MetaBatch();
    next.forEach((id, tuning) -> batch.put(MetaKeys.storeTuning(id), tuning.encode()));
    meta.apply(batch);
    tunings.putAll(next);
  }

  /// Whether the limit allows adding or removing a replica of `bytes` now. Removal from an Offline
  /// store is not limited.
  public boolean allows(Store store, PeerMove move, long bytes) {
    boolean emptied = move == PeerMove.REMOVE && store.condition() == Store.Condition.OFFLINE;
    return emptied || allows(store.id(), move, cost(store, move, bytes));
  }

  /// Charges the store limit for adding or removing a replica of `bytes`.
  public void moves(Store store, PeerMove move, long bytes) {
    limit(store.id(), move).take(cost(store, move, bytes), clock.monotonicNanos());
  }

  /// Whether the limit allows adding a replica of any size.
  boolean takesAny(long store) {
    return allows(store, PeerMove.ADD, StoreLimit.BIG_COST);
  }

  /// Drops the store's settings and adds their deletion to `batch`.
  void forget(long store, MetaBatch batch) {
    batch.delete(MetaKeys.storeTuning(store));
    tunings.remove(store);
    limits.remove(store);
  }

  private boolean allows(long store, PeerMove move, long cost) {
    return limit(store, move).allows(cost, clock.monotonicNanos());
  }

  /// Removal from a Down store is cheap, because the store does no work for it.
  private static long cost(Store store, PeerMove move, long bytes) {
    long cost = StoreLimit.cost(bytes);
    boolean idle = move == PeerMove.REMOVE && store.condition() == Store.Condition.DOWN;
    return idle ? Math.min(cost, StoreLimit.SMALL_COST) : cost;
  }

  private StoreLimit limit(long store, PeerMove move) {
    var limit = Objects.requireNonNull(limits.computeIfAbsent(store, this::full).get(move));
    limit.set(tuning(store).limit(move), clock.monotonicNanos());
    return limit;
  }

  private EnumMap<PeerMove, StoreLimit> full(long store) {
    var both = new EnumMap<PeerMove, StoreLimit>(PeerMove.class);
    for (PeerMove move : PeerMove.values()) {
      both.put(move, new StoreLimit(tuning(store).limit(move), clock.monotonicNanos()));
    }
    return both;
  }
}
