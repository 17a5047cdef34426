package dev.cairn.pd.service.safepoint;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.env.Clock;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.format.FormatGate;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaNumberCodec;
import dev.cairn.pd.metadata.kv.MetaStore;
import dev.cairn.pd.service.keyspace.KeyspaceManager;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Manages the [SafePoints] of all GC scopes and enforces the rules that span scopes.
///
/// A keyspace gets its own scope only at format level 2. Before that, a store or a later PD leader
/// may be one that applies the cluster-wide safe point to every key.
///
/// Thread-safe; calls may block on PD's Raft log. An invalid request throws
/// [IllegalArgumentException], an unknown keyspace `KeyspaceException`, and an advance that cannot
/// read TiDB's running transactions [UncheckedIOException].
public final class GcStateManager {
  private static final Logger log = LoggerFactory.getLogger(GcStateManager.class);

  /// The service safe point of a whole-cluster backup, which upstream treats as a global barrier.
  public static final String NATIVE_BR = "native_br";

  /// The id of the log backup task's global barrier.
  public static final String LOG_BACKUP = "cairn-log-backup";

  private final MetaStore meta;
  private final Clock clock;
  private final KeyspaceManager keyspaces;
  private final FormatGate gate;
  private final GcEtcd etcd;
  private final ClockJumpGuard jumps;
  private final Map<GcScope, SafePoints> scopes = new LinkedHashMap<>();

  /// The scopes whose etcd key may be stale. Initially all, since the previous leader may have
  /// failed before writing it.
  private final Set<GcScope> unpublished = new LinkedHashSet<>();

  private boolean publishFailed;
  private volatile List<GcState> recentStates = List.of();
  private volatile List<GcBarrier> recentGlobalBarriers = List.of();

  /// The lowest keyspace id that [#loadNewKeyspaces] has not seen.
  private int nextKeyspace;

  /// Loads all scopes from `meta`.
  public GcStateManager(
      MetaStore meta, Clock clock, KeyspaceManager keyspaces, FormatGate gate, GcEtcd etcd) {
    this.meta = meta;
    this.clock = clock;
    this.keyspaces = keyspaces;
    this.gate = gate;
    this.etcd = etcd;
    this.jumps = new ClockJumpGuard(meta, clock);
    load(GcScope.CLUSTER);
    loadNewKeyspaces();
  }

  /// The keyspaces that scopes refer to.
  public KeyspaceManager keyspaces() {
    return keyspaces;
  }

  /// The scope that a keyspace belongs to: its own or the cluster's.
  public synchronized GcScope scopeOf(int keyspace) {
    if (GcScope.of(keyspace).isCluster()) {
      return GcScope.CLUSTER;
    }
    return existingOrCluster(new GcScope(keyspaces.get(keyspace).getId()));
  }

  /// The scope that a key belongs to.
  public synchronized GcScope scopeOfKey(byte[] userKey) {
    return existingOrCluster(GcScope.ofPrefix(userKey));
  }

  /// The scope that GC for this keyspace may advance. Refuses a keyspace that shares the cluster's,
  /// because its client resolves no locks elsewhere.
  public synchronized GcScope ownScopeOf(int keyspace) {
    var scope = scopeOf(keyspace);
    if (scope.equals(GcScope.of(keyspace))) {
      return scope;
    }
    var found = keyspaces.get(keyspace);
    throw new IllegalArgumentException(
        "keyspace %s (id %d) has no safe points of its own: %s"
            .formatted(
                found.getName(),
                keyspace,
                KeyspaceManager.hasKeyspaceLevelGc(found)
                    ? "keyspace-level GC needs format level 2; see `cairn ctl format-level`"
                    : "it was not created with gc_management_type=keyspace_level"));
  }

  /// The state of one scope.
  public synchronized GcState state(GcScope scope) {
    return safePointsOf(scope).state();
  }

  /// The states of all scopes at one moment, the cluster's first.
  public synchronized List<GcState> states() {
    loadNewKeyspaces();
    return scopes.values().stream().map(SafePoints::state).toList();
  }

  /// The states as of the last [#update] or [#tick]. Never waits, so metrics work without a quorum.
  public List<GcState> recentStates() {
    return recentStates;
  }

  /// The global barriers as of the last [#update] or [#tick]. Never waits.
  public List<GcBarrier> recentGlobalBarriers() {
    return recentGlobalBarriers;
  }

  private void recordRecent() {
    recentStates = states();
    recentGlobalBarriers = globalBarriers();
  }

  /// Runs `change` with exclusive access to a scope, then brings the scope's etcd key up to date.
  public synchronized <T extends @Nullable Object> T update(
      GcScope scope, Function<SafePoints, T> change) {
    loadNewKeyspaces();
    jumps.check(scopes.values());
    T result = change.apply(safePointsOf(scope));
    unpublished.add(scope);
    publish();
    recordRecent();
    return result;
  }

  /// UpdateServiceGCSafePoint for a keyspace id. Returns the minimum service safe point.
  public synchronized GcBarrier updateServiceSafePoint(
      int keyspace, String service, long timestamp, long ttlSeconds) {
    var scope = service.equals(SafePoints.GC_WORKER) ? ownScopeOf(keyspace) : scopeOf(keyspace);
    if (scope.isCluster() && service.equals(NATIVE_BR)) {
      return updateNativeBr(timestamp, ttlSeconds);
    }
    return update(scope, points -> points.updateServiceSafePoint(service, timestamp, ttlSeconds));
  }

  /// The barriers that apply to all scopes.
  public synchronized List<GcBarrier> globalBarriers() {
    return cluster().barriers().live().stream()
        .filter(GcBarrier::isGlobal)
        .map(GcBarrier::withoutGlobalPrefix)
        .toList();
  }

  /// Sets a global barrier, unless the txn safe point of any scope has passed it.
  public synchronized GcBarrier setGlobalBarrier(String id, long timestamp, long ttlSeconds) {
    scopes.values().forEach(points -> points.checkBarrierTimestamp(timestamp));
    return cluster()
        .setBarrier(GcBarrier.GLOBAL_PREFIX + id, timestamp, ttlSeconds)
        .withoutGlobalPrefix();
  }

  /// Adds to `batch` a global barrier without a TTL, for the next manager to load.
  public static void putGlobalBarrier(MetaBatch batch, String id, long timestamp) {
    batch.put(globalBarrierKey(id), GcBarrierStore.encode(timestamp, GcBarrier.FOREVER));
  }

  /// The metadata key of a global barrier.
  public static Key globalBarrierKey(String id) {
    return MetaKeys.CLUSTER_GC.barrier(GcBarrier.GLOBAL_PREFIX + id);
  }

  /// Removes a global barrier and returns it, or null if there is none.
  public synchronized @Nullable GcBarrier deleteGlobalBarrier(String id) {
    var removed = cluster().deleteBarrier(GcBarrier.GLOBAL_PREFIX + id);
    return removed == null ? null : removed.withoutGlobalPrefix();
  }

  /// Removes expired barriers and repairs etcd keys that may be behind. Call it periodically.
  public synchronized void tick() {
    loadNewKeyspaces();
    jumps.check(scopes.values());
    scopes.values().forEach(points -> points.barriers().tick());
    publish();
    recordRecent();
  }

  private GcBarrier updateNativeBr(long timestamp, long ttlSeconds) {
    long latest =
        scopes.values().stream()
            .map(SafePoints::txnSafePoint)
            .max(Long::compareUnsigned)
            .orElseThrow();
    // An older release stored it as a barrier of the cluster scope, so remove that one too.
    if (ttlSeconds <= 0) {
      deleteGlobalBarrier(NATIVE_BR);
      cluster().deleteBarrier(NATIVE_BR);
    } else if (Long.compareUnsigned(timestamp, latest) >= 0) {
      setGlobalBarrier(NATIVE_BR, timestamp, ttlSeconds);
      cluster().deleteBarrier(NATIVE_BR);
    }
    return new GcBarrier(SafePoints.GC_WORKER, GcBarrier.FOREVER, latest);
  }

  private void publish() {
    try {
      for (var scope : List.copyOf(unpublished)) {
        etcd.publishTxnSafePoint(scope, safePointsOf(scope).txnSafePoint());
        unpublished.remove(scope);
      }
      publishFailed = false;
    } catch (IOException e) {
      if (!publishFailed) {
        log.atWarn()
            .addKeyValue("reason", e.getMessage())
            .log("cannot write the txn safe point to etcd; the PD leader retries every second");
      }
      publishFailed = true;
    }
  }

  /// Gives each keyspace with keyspace-level GC its scope. A keyspace that the first pass finds
  /// without one may have been collected with the cluster, so it inherits the cluster's safe points
  /// and barriers. One that appears later is new and starts at 0.
  private void loadNewKeyspaces() {
    boolean firstPass = nextKeyspace == 0;
    if (firstPass && !gate.allows(FormatLevel.LEVEL_2)) {
      return;
    }
    for (var keyspace : keyspaces.listFrom(nextKeyspace)) {
      if (KeyspaceManager.hasKeyspaceLevelGc(keyspace)) {
        createIfAbsent(MetaKeys.keyspaceGc(keyspace.getId()), firstPass);
        load(new GcScope(keyspace.getId()));
      }
      nextKeyspace = keyspace.getId() + 1;
    }
  }

  private void createIfAbsent(MetaKeys.Gc keys, boolean inherit) {
    if (meta.get(keys.gcSafePoint()) == null) {
      var batch =
          new MetaBatch().put(keys.gcSafePoint(), 0).put(keys.clientOwned(), clock.wallMillis());
      if (inherit) {
        cluster().copyTo(keys, batch);
      }
      meta.apply(batch);
    }
  }

  private void load(GcScope scope) {
    scopes.put(scope, new SafePoints(meta, clock, scope, () -> otherBlockers(scope)));
    unpublished.add(scope);
  }

  private List<GcBarrier> otherBlockers(GcScope scope) {
    var blockers = new ArrayList<>(globalBarriers());
    try {
      blockers.addAll(etcd.minStartTimestamps(scope));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read TiDB's min start ts: " + e.getMessage(), e);
    }
    return blockers;
  }

  private GcScope existingOrCluster(GcScope scope) {
    loadNewKeyspaces();
    return scopes.containsKey(scope) ? scope : GcScope.CLUSTER;
  }

  private SafePoints cluster() {
    return safePointsOf(GcScope.CLUSTER);
  }

  private SafePoints safePointsOf(GcScope scope) {
    var points = scopes.get(scope);
    if (points == null) {
      throw new CairnException(ErrorCode.BUG, "unknown GC scope " + scope.label());
    }
    return points;
  }

  /// If no leader has stored the time by which GC measures ages, stores that of the last
  /// timestamps. A new leader must call this before it allocates any by its own clock.
  public static void inheritTime(MetaStore meta, Duration tsoWindow) {
    long bound = MetaNumberCodec.read(meta, MetaKeys.TSO_BOUND, 0);
    if (bound != 0 && meta.get(MetaKeys.GC_TIME) == null) {
      meta.apply(new MetaBatch().put(MetaKeys.GC_TIME, bound - tsoWindow.toMillis()));
    }
  }
}
