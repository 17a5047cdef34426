package dev.cairn.pd.cluster;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Clock;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.pd.metadata.kv.IdAllocator;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaNumberCodec;
import dev.cairn.pd.metadata.kv.MetaStore;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The cluster's stores, Regions and bootstrap state. Not thread-safe.
public final class RaftCluster {
  /// Below this Region count, a new store skips the Preparing state.
  private static final int SMALL_CLUSTER_REGIONS = 100;

  private static final double PREPARED_SHARE = 0.9;
  private static final long PREPARING_MAX_SECONDS = Duration.ofDays(2).toSeconds();
  private static final long TOMBSTONE_RETENTION_MILLIS = Duration.ofDays(30).toMillis();

  private final MetaStore meta;
  private final Clock clock;
  private final IdAllocator ids;
  private final StoresInfo stores;
  private final RegionsInfo regions;
  private final RawFormatRegistry rawFormats;
  private final MessageLimits messageLimits;
  private boolean bootstrapped;
  private int maxReplicas;

  /// Loads the cluster from `meta`.
  ///
  /// @param maxReplicas the replica count to use if none is persisted
  /// @param maxStoreDownTime how long a store may miss heartbeats before it is Down
  public RaftCluster(
      MetaStore meta, Clock clock, IdAllocator ids, int maxReplicas, Duration maxStoreDownTime) {
    this.meta = meta;
    this.clock = clock;
    this.ids = ids;
    this.stores = new StoresInfo(meta, clock, maxStoreDownTime);
    this.regions = RegionsInfo.load(meta);
    this.rawFormats = new RawFormatRegistry(meta, stores, regions);
    this.messageLimits = new MessageLimits(meta, stores);
    stores.setFormatCheck(rawFormats::allowsReplicas);
    this.bootstrapped = meta.get(MetaKeys.BOOTSTRAPPED) != null;
    this.maxReplicas =
        Math.toIntExact(MetaNumberCodec.read(meta, MetaKeys.MAX_REPLICAS, maxReplicas));
  }

  public StoresInfo stores() {
    return stores;
  }

  public RegionsInfo regions() {
    return regions;
  }

  public RawFormatRegistry rawFormats() {
    return rawFormats;
  }

  public MessageLimits messageLimits() {
    return messageLimits;
  }

  /// Whether the first store and the first Region exist.
  public boolean isBootstrapped() {
    return bootstrapped;
  }

  /// The bootstrap time in Unix milliseconds, or 0 before bootstrap.
  public long bootstrappedMillis() {
    return MetaNumberCodec.read(meta, MetaKeys.BOOTSTRAPPED, 0);
  }

  /// The required number of voters per Region.
  public int maxReplicas() {
    return maxReplicas;
  }

  /// Sets the required number of voters per Region, 1 to 15. Durable when this returns.
  public void setMaxReplicas(int count) {
    if (count < 1 || count > 15) {
      throw new IllegalArgumentException("max_peer_count must lie between 1 and 15, not " + count);
    }
    meta.apply(new MetaBatch().put(MetaKeys.MAX_REPLICAS, count));
    maxReplicas = count;
  }

  /// Bootstraps the cluster with its first store, which holds the only peer of the first Region.
  /// Durable when this returns.
  public BootstrapOutcome bootstrap(StoreMeta store, Region region) {
    if (bootstrapped) {
      return new BootstrapOutcome.AlreadyBootstrapped();
    }
    var error = validateBootstrap(store, region);
    if (error != null) {
      return new BootstrapOutcome.Invalid(error);
    }
    var put = stores.checkPut(store);
    if (!(put instanceof PutStoreResult.Accepted accepted)) {
      return new BootstrapOutcome.Invalid(
          put instanceof PutStoreResult.Invalid(var reason)
              ? reason
              : "store " + store.id() + " cannot be registered");
    }
    ids.reserve(Math.max(store.id(), Math.max(region.id(), region.peers().getFirst().id())));
    var batch = new MetaBatch();
    stores.register(store, StoreMeta.State.UP, accepted, batch);
    regions.put(RegionInfo.unreported(region));
    regions.collectUnsaved(batch);
    batch.put(MetaKeys.BOOTSTRAPPED, clock.wallMillis());
    batch.put(MetaKeys.MAX_REPLICAS, maxReplicas);
    meta.apply(batch);
    bootstrapped = true;
    return new BootstrapOutcome.Done();
  }

  /// Registers a store or updates a known store's metadata. Durable when this returns.
  ///
  /// An old store at the same address becomes a tombstone, with two exceptions in which it keeps
  /// the address: a Region would lose its live quorum, so the store's data is needed; or the store
  /// may still lead a Region, since another leader would have been elected by now if it were dead.
  public PutStoreResult putStore(StoreMeta store, StoreSettings settings) {
    var outcome = stores.checkPut(store);
    if (!(outcome instanceof PutStoreResult.Accepted accepted)) {
      return outcome;
    }
    var format = settings.rawFormat();
    var refusal = format == null ? null : rawFormats.checkPut(store.id(), format);
    if (refusal != null) {
      return refusal;
    }
    for (long old : accepted.replaced()) {
      for (RegionInfo info : regions.scan(KeyRange.ALL, 0)) {
        var peer = info.region().peerOn(old);
        if (peer == null || peer.isLearner()) {
          continue;
        }
        if (!RegionQuorum.isMajority(
            RegionQuorum.liveVoters(info, old, stores::get), info.voters().size())) {
          return new PutStoreResult.OwnerNeededForQuorum(store, old, info.id());
        }
        if (info.leader() == null || info.isLeader(peer)) {
          return new PutStoreResult.OwnerMayBeLeader(store, old, info.id());
        }
      }
    }
    var batch = new MetaBatch();
    boolean small = regions.size() < SMALL_CLUSTER_REGIONS;
    stores.register(store, small ? StoreMeta.State.UP : StoreMeta.State.PREPARING, accepted, batch);
    messageLimits.report(store.id(), settings.messageLimit());
    messageLimits.collectUnsaved(batch);
    meta.apply(batch);
    rawFormats.onRegistered(store.id(), format);
    return outcome;
  }

  /// Notes the settings of a registered store.
  public void reportSettings(long store, StoreSettings settings) {
    var format = settings.rawFormat();
    if (format != null) {
      rawFormats.report(store, format);
    }
    messageLimits.report(store, settings.messageLimit());
  }

  /// Starts removing a store, which becomes a tombstone once it is empty. With `force`, its data is
  /// treated as lost and the remaining stores are not checked. Durable when this returns.
  ///
  /// @param obstacle says why a store's replicas cannot be moved; returns null if they can
  public StoreChangeResult removeStore(
      long id, boolean force, Function<StoreInfo, @Nullable String> obstacle) {
    var event = force ? StoreEvent.DESTROYED : StoreEvent.DELETED;
    var store = stores.get(id);
    if (store != null
        && store.condition() != StoreInfo.Condition.OFFLINE
        && !force
        && stores.previewEvent(id, event) instanceof StoreChangeResult.Done) {
      long remaining =
          stores.all().stream()
              .filter(other -> other.id() != id && other.condition() == StoreInfo.Condition.UP)
              .count();
      if (remaining < maxReplicas) {
        return new StoreChangeResult.Refused(
            "store %d cannot be removed: %d stores would be left for %d replicas; add a store first"
                .formatted(id, remaining, maxReplicas));
      }
      var reason = obstacle.apply(store);
      if (reason != null) {
        return new StoreChangeResult.Refused(
            "store %d cannot be removed: %s".formatted(id, reason));
      }
    }
    return stores.applyEvent(id, event);
  }

  /// Applies pending state transitions: empty Offline stores become tombstones, Preparing stores
  /// that hold their share of peers start serving, and old tombstones are purged.
  public void checkStores() {
    rawFormats.update();
    boolean hasExpiredTombstone = false;
    for (StoreInfo store : stores.all()) {
      long id = store.id();
      switch (store.meta().state()) {
        case PREPARING -> {
          if (isPrepared(store)) {
            stores.applyEvent(id, StoreEvent.PREPARED);
          }
        }
        case UP -> {}
        case OFFLINE -> {
          if (isEmpty(id)) {
            stores.applyEvent(id, StoreEvent.DRAINED);
          }
        }
        case TOMBSTONE -> hasExpiredTombstone |= isEmpty(id) && isExpired(store);
      }
    }
    if (hasExpiredTombstone) {
      var _ = stores.purge(id -> isEmpty(id) && isExpired(Objects.requireNonNull(stores.get(id))));
    }
  }

  /// Deletes the records of all empty tombstones, keeping only their ids. Durable when this
  /// returns.
  ///
  /// @return the tombstones that were kept because Regions still have replicas on them
  public List<Long> purgeTombstones() {
    return stores.purge(this::isEmpty);
  }

  private boolean isEmpty(long store) {
    return regions.storeTotals(store).peers() == 0;
  }

  private boolean isExpired(StoreInfo tombstone) {
    return clock.wallMillis() - tombstone.meta().lastHeartbeatMillis() > TOMBSTONE_RETENTION_MILLIS;
  }

  private boolean isPrepared(StoreInfo store) {
    long seconds = clock.wallMillis() / 1000 - store.meta().startTimestamp();
    if (regions.size() < SMALL_CLUSTER_REGIONS || seconds > PREPARING_MAX_SECONDS) {
      return true;
    }
    long totalPeers = 0;
    double weights = 0;
    for (StoreInfo other : stores.all()) {
      if (!other.isLeaving()) {
        totalPeers += regions.storeTotals(other.id()).peers();
        weights += other.tuning().regionWeight();
      }
    }
    double share = weights == 0 ? 0 : totalPeers * store.tuning().regionWeight() / weights;
    return regions.storeTotals(store.id()).peers() >= PREPARED_SHARE * share;
  }

  /// Takes the unsaved Region changes as a batch for the caller to apply. Losing the batch is safe,
  /// because leaders report again.
  public MetaBatch takeUnsavedRegions() {
    var batch = new MetaBatch();
    regions.collectUnsaved(batch);
    return batch;
  }

  /// Persists the store changes from heartbeats. Durable when this returns.
  public void saveStores() {
    var batch = new MetaBatch();
    stores.collectUnsaved(batch);
    messageLimits.collectUnsaved(batch);
    meta.apply(batch);
  }

  private static @Nullable String validateBootstrap(StoreMeta store, Region region) {
    var error = RegionsInfo.validate(region);
    if (error != null) {
      return error;
    }
    if (!region.range().start().isEmpty() || !region.range().end().isEmpty()) {
      return "invalid first region range " + region.range() + ": it must cover all keys";
    }
    if (region.peers().size() != 1) {
      return "invalid first region peer count " + region.peers().size() + ": it must be 1";
    }
    Peer peer = region.peers().getFirst();
    return peer.store() == store.id()
        ? null
        : "invalid peer store id %d: it must be that of the store, %d"
            .formatted(peer.store(), store.id());
  }

  /// Keeps the ids of a Region that a store has reported from being allocated again.
  public void observeIds(Region region) {
    ids.observe(region.id());
    region.peers().forEach(peer -> ids.observe(peer.id()));
  }
}
