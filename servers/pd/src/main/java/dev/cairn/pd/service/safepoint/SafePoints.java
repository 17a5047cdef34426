package dev.cairn.pd.service.safepoint;

import dev.cairn.base.env.Clock;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaNumberCodec;
import dev.cairn.pd.metadata.kv.MetaStore;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The safe points of one [GcScope]. Both only grow: the txn safe point up to the oldest barrier,
/// the GC safe point up to the txn safe point. The GC safe point moves only after PD has resolved
/// the older locks, whoever asked for it.
///
/// A client becomes the owner with its first accepted request to advance either point, even if the
/// target is behind it. A target of 0 only reads. Only [#setOwner] makes PD the owner again.
///
/// Not thread-safe: [GcStateManager] serializes access. A change is durable when its call returns.
/// An invalid request throws [IllegalArgumentException] and changes nothing.
public final class SafePoints {
  /// The service whose safe point is the txn safe point, for older clients.
  public static final String GC_WORKER = "gc_worker";

  private static final Logger log = LoggerFactory.getLogger(SafePoints.class);

  private final MetaStore meta;
  private final Clock clock;
  private final GcScope scope;
  private final MetaKeys.Gc keys;
  private final GcBarrierStore barriers;
  private final Supplier<List<GcBarrier>> otherBlockers;
  private long gcSafePoint;
  private long txnSafePoint;
  private GcOwner owner;

  /// The txn safe point when a client last became the owner.
  private long takeoverPoint;

  /// The result of a request to advance a safe point.
  ///
  /// @param blocker the barrier that kept it from reaching the target; empty if none did
  public record AdvanceResult(long oldSafePoint, long newSafePoint, String blocker) {}

  /// Loads the state. `otherBlockers` limit the txn safe point as the scope's barriers do.
  SafePoints(MetaStore meta, Clock clock, GcScope scope, Supplier<List<GcBarrier>> otherBlockers) {
    this.meta = meta;
    this.clock = clock;
    this.scope = scope;
    this.keys = scope.isCluster() ? MetaKeys.CLUSTER_GC : MetaKeys.keyspaceGc(scope.keyspace());
    this.barriers = new GcBarrierStore(meta, clock, keys);
    this.otherBlockers = otherBlockers;
    this.gcSafePoint = MetaNumberCodec.read(meta, keys.gcSafePoint(), 0);
    this.txnSafePoint =
        Timestamps.max(gcSafePoint, MetaNumberCodec.read(meta, keys.txnSafePoint(), 0));
    this.owner = meta.get(keys.clientOwned()) == null ? GcOwner.PD : GcOwner.CLIENT;
    this.takeoverPoint = MetaNumberCodec.read(meta, keys.takeoverPoint(), 0);
  }

  /// How far towards `target` the barriers let the txn safe point go.
  public long limitByBarriers(long target) {
    var blocker = blocker(target);
    return blocker == null ? target : blocker.timestamp();
  }

  /// Ends a round of PD's own GC, which resolved all locks up to `resolved`; ignored if a client is
  /// the owner. Returns the txn safe point.
  ///
  /// The GC safe point moves to the previous txn safe point, but not beyond `resolved`: a client
  /// may have advanced the txn safe point without resolving locks.
  public long finishGcRound(long resolved) {
    if (owner == GcOwner.PD) {
      advance(earlier(txnSafePoint, resolved), limitByBarriers(resolved));
    }
    return txnSafePoint;
  }

  /// Advances both points for a scope that has no locks before `target`, as after a restore. The
  /// owner stays, and may go on asking for earlier points. Returns the barrier that was in the way.
  public Optional<GcBarrier> discardHistory(long target) {
    var blocker = Optional.ofNullable(blocker(target));
    long reached = blocker.map(GcBarrier::timestamp).orElse(target);
    if (owner == GcOwner.CLIENT && Timestamps.isAfter(reached, takeoverPoint)) {
      meta.apply(new MetaBatch().put(keys.takeoverPoint(), reached));
      takeoverPoint = reached;
    }
    advance(reached, reached);
    return blocker;
  }

  /// UpdateGCSafePoint: advances the txn safe point as far towards `target` as barriers allow.
  /// Returns how far the GC safe point may follow with [#finishClientRound].
  public long requestGcSafePoint(long target) {
    long next =
        Timestamps.isAfter(target, txnSafePoint)
            ? Timestamps.max(txnSafePoint, limitByBarriers(target))
            : target;
    transferOwnershipToClient(target);
    advance(gcSafePoint, next);
    return next;
  }

  /// AdvanceGCSafePoint: like [#requestGcSafePoint], but `target` must not be beyond the txn safe
  /// point.
  public long requestGcSafePointStrictly(long target) {
    checkNotDecreasing("GC", "[PD:gc:ErrDecreasingGCSafePoint]", gcSafePoint, target);
    if (Timestamps.isAfter(target, txnSafePoint)) {
      throw new IllegalArgumentException(
          "the GC safe point cannot advance to %s, beyond the txn safe point %s"
              .formatted(text(target), text(txnSafePoint)));
    }
    return requestGcSafePoint(target);
  }

  /// Advances the GC safe point for a client, once no lock of the scope is older than `resolved`.
  /// Returns the GC safe point.
  public long finishClientRound(long resolved) {
    advance(earlier(resolved, txnSafePoint), txnSafePoint);
    return gcSafePoint;
  }

  /// AdvanceTxnSafePoint: as far towards `target` as barriers allow.
  public AdvanceResult advanceTxnSafePoint(long target) {
    long old = txnSafePoint;
    checkNotDecreasing("txn", "[PD:gc:ErrDecreasingTxnSafePoint]", old, target);
    var blocker = Timestamps.isAfter(target, old) ? blocker(target) : null;
    transferOwnershipToClient(target);
    advance(gcSafePoint, blocker == null ? target : blocker.timestamp());
    return new AdvanceResult(
        old, txnSafePoint, blocker == null ? "" : "GC barrier " + blocker.id());
  }

  /// Sets the barrier `service`, or removes it if `ttlSeconds` is not positive; a barrier behind
  /// the txn safe point is ignored. For [#GC_WORKER], advances the txn safe point. Returns the
  /// minimum service safe point.
  GcBarrier updateServiceSafePoint(String service, long timestamp, long ttlSeconds) {
    if (service.equals(GC_WORKER)) {
      if (ttlSeconds != GcBarrier.FOREVER) {
        throw new IllegalArgumentException(
            "TTL of gc_worker's service safe point must be infinity");
      }
      if (timestamp != 0) {
        advanceTxnSafePoint(Timestamps.max(timestamp, txnSafePoint));
      }
    } else if (ttlSeconds <= 0) {
      barriers.remove(service);
    } else if (!Timestamps.isAfter(txnSafePoint, timestamp)) {
      barriers.put(service, timestamp, ttlSeconds);
    }
    return barriers.live().stream()
        .filter(barrier -> barrier.timestamp() == txnSafePoint)
        .findFirst()
        .orElseGet(() -> new GcBarrier(GC_WORKER, GcBarrier.FOREVER, txnSafePoint));
  }

  /// Keeps data readable from `timestamp` on for `ttlSeconds`.
  public GcBarrier setBarrier(String id, long timestamp, long ttlSeconds) {
    checkBarrierId(id);
    if (ttlSeconds <= 0) {
      throw new IllegalArgumentException("ttl must be positive, not " + ttlSeconds);
    }
    checkBarrierTimestamp(timestamp);
    return barriers.put(id, timestamp, ttlSeconds);
  }

  /// Removes a barrier and returns it, or null if there is none.
  public @Nullable GcBarrier deleteBarrier(String id) {
    checkBarrierId(id);
    return barriers.remove(id);
  }

  /// Changes who advances the safe points. Returns the new state.
  public GcState setOwner(GcOwner next) {
    if (next != owner) {
      meta.apply(
          switch (next) {
            case PD -> new MetaBatch().delete(keys.clientOwned());
            case CLIENT ->
                new MetaBatch()
                    .put(keys.clientOwned(), clock.wallMillis())
                    .put(keys.takeoverPoint(), txnSafePoint);
          });
      owner = next;
      takeoverPoint = txnSafePoint;
      log.atInfo()
          .addKeyValue("scope", scope.label())
          .addKeyValue("owner", next.label())
          .log("GC owner changed");
    }
    return state();
  }

  GcState state() {
    var own = barriers.live().stream().filter(barrier -> !scope.isCluster() || !barrier.isGlobal());
    return new GcState(scope, owner, txnSafePoint, gcSafePoint, own.toList());
  }

  long txnSafePoint() {
    return txnSafePoint;
  }

  GcBarrierStore barriers() {
    return barriers;
  }

  /// Adds to `batch` a copy, under `target`, of the safe points and barriers.
  void copyTo(MetaKeys.Gc target, MetaBatch batch) {
    batch
        .put(target.gcSafePoint(), gcSafePoint)
        .put(target.txnSafePoint(), txnSafePoint)
        .put(target.takeoverPoint(), txnSafePoint);
    barriers.copyTo(target, batch);
  }

  void checkBarrierTimestamp(long timestamp) {
    if (Timestamps.isAfter(txnSafePoint, timestamp)) {
      throw new IllegalArgumentException(
          "the txn safe point of %s is at %s, too late for a GC barrier at %s"
              .formatted(scope.label(), text(txnSafePoint), text(timestamp)));
    }
  }

  /// A client with a longer retention than PD's sends targets below the safe point until they reach
  /// the point at which it took over. That is allowed; going below a point that a client set is an
  /// error, with upstream's `code`: TiDB looks for it to skip rounds after its life time was
  /// raised.
  private void checkNotDecreasing(String kind, String code, long current, long target) {
    if (owner == GcOwner.CLIENT
        && Timestamps.isAfter(current, takeoverPoint)
        && Timestamps.isAfter(current, target)) {
      throw new IllegalArgumentException(
          "%s the %s safe point %s cannot go back to %s"
              .formatted(code, kind, text(current), text(target)));
    }
  }

  private void transferOwnershipToClient(long target) {
    if (target != 0) {
      setOwner(GcOwner.CLIENT);
    }
  }

  /// Raises each point that is behind its target.
  private void advance(long gcTarget, long txnTarget) {
    long gc = Timestamps.max(gcSafePoint, gcTarget);
    long txn = Timestamps.max(txnSafePoint, txnTarget);
    if (gc != gcSafePoint || txn != txnSafePoint) {
      meta.apply(new MetaBatch().put(keys.gcSafePoint(), gc).put(keys.txnSafePoint(), txn));
      gcSafePoint = gc;
      txnSafePoint = txn;
    }
  }

  /// The oldest barrier before `target`.
  private @Nullable GcBarrier blocker(long target) {
    return Stream.concat(barriers.live().stream(), otherBlockers.get().stream())
        .filter(barrier -> Timestamps.isAfter(target, barrier.timestamp()))
        .min(Comparator.comparing(GcBarrier::timestamp, Long::compareUnsigned))
        .orElse(null);
  }

  private static void checkBarrierId(String id) {
    if (id.isEmpty() || id.equals(GcBarrier.GLOBAL_PREFIX) || id.equals(GC_WORKER)) {
      throw new IllegalArgumentException(
          "a GC barrier must have a name, and '" + GC_WORKER + "' is reserved");
    }
  }

  private static String text(long timestamp) {
    return Long.toUnsignedString(timestamp);
  }

  private static long earlier(long one, long other) {
    return Timestamps.isAfter(one, other) ? other : one;
  }
}
