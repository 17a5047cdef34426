package dev.cairn.pd.service.safepoint;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.env.Clock;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaNumberCodec;
import dev.cairn.pd.metadata.kv.MetaStore;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The stored barriers of one scope. Their TTLs run in monotonic time, so a clock jump neither ends
/// nor extends them.
///
/// A time is stored with the expiry times, and both are kept up to date. The next leader takes
/// their difference as the remaining TTL, without reading its own clock. So time without a leader,
/// in which nobody can renew a barrier, does not count.
///
/// Not thread-safe; a change is durable when its call returns.
final class GcBarrierStore {
  private static final long SAVE_INTERVAL_MILLIS = 10_000;

  /// A stored expiry time that is off by more than this is written again.
  private static final long DRIFT_MILLIS_MAX = 100;

  private static final int ID_LENGTH_MAX = 1024;

  private final MetaStore meta;
  private final Clock clock;
  private final MetaKeys.Gc keys;
  private final TreeMap<String, Stored> barriers = new TreeMap<>();
  private boolean isTimeStored;

  /// When the time was last stored, in monotonic time.
  private long savedMillis;

  /// @param deadlineMillis the expiry in monotonic time
  private record Stored(String id, long timestamp, long expiryMillis, long deadlineMillis) {
    boolean expires() {
      return expiryMillis != GcBarrier.FOREVER;
    }
  }

  GcBarrierStore(MetaStore meta, Clock clock, MetaKeys.Gc keys) {
    this.meta = meta;
    this.clock = clock;
    this.keys = keys;
    this.isTimeStored = meta.get(keys.barrierTime()) != null;
    this.savedMillis = clock.monotonicMillis();
    // Earlier releases store no time with their barriers.
    long passed = MetaNumberCodec.read(meta, MetaKeys.GC_TIME, clock.wallMillis());
    long time = MetaNumberCodec.read(meta, keys.barrierTime(), passed);
    int prefix = keys.barrier("").length();
    for (var pair : meta.range(keys.barriers(), Integer.MAX_VALUE)) {
      var id = new String(pair.key().bytes(), UTF_8).substring(prefix);
      barriers.put(id, decode(id, pair.key(), pair.value(), time));
    }
  }

  /// The unexpired barriers.
  List<GcBarrier> live() {
    return barriers.values().stream()
        .filter(barrier -> remainingMillis(barrier) > 0)
        .map(this::toBarrier)
        .toList();
  }

  GcBarrier put(String id, long timestamp, long ttlSeconds) {
    if (id.length() > ID_LENGTH_MAX && !barriers.containsKey(id)) {
      throw new IllegalArgumentException(
          "the id of a GC barrier or service may have at most %d characters, not %d"
              .formatted(ID_LENGTH_MAX, id.length()));
    }
    long now = clock.wallMillis();
    var stored =
        withDeadline(id, timestamp, expiry(now, TimeUnit.SECONDS.toMillis(ttlSeconds)), now);
    if (stored.expires()) {
      saveTime(now, List.of(stored));
    } else {
      meta.apply(new MetaBatch().put(keys.barrier(id), encode(stored)));
      barriers.put(id, stored);
    }
    return toBarrier(stored);
  }

  @Nullable GcBarrier remove(String id) {
    var removed = barriers.get(id);
    if (removed == null) {
      return null;
    }
    meta.apply(new MetaBatch().delete(keys.barrier(id)));
    barriers.remove(id);
    return toBarrier(removed);
  }

  /// Removes the expired barriers and keeps the stored time up to date. Call it periodically.
  void tick() {
    var expired =
        barriers.values().stream().filter(barrier -> remainingMillis(barrier) <= 0).toList();
    expired.forEach(barrier -> remove(barrier.id()));
    if (barriers.values().stream().anyMatch(Stored::expires)) {
      if (!isTimeStored || clock.monotonicMillis() - savedMillis >= SAVE_INTERVAL_MILLIS) {
        saveTime(clock.wallMillis(), List.of());
      }
    } else if (isTimeStored) {
      meta.apply(new MetaBatch().delete(keys.barrierTime()));
      isTimeStored = false;
    }
  }

  /// Adds to `batch` a copy, under `target`, of each barrier that is not global.
  void copyTo(MetaKeys.Gc target, MetaBatch batch) {
    long now = clock.wallMillis();
    batch.put(target.barrierTime(), now);
    barriers.values().stream()
        .filter(barrier -> !toBarrier(barrier).isGlobal())
        .forEach(barrier -> batch.put(target.barrier(barrier.id()), encode(asOf(now, barrier))));
  }

  /// Stores `now` together with `added` and with the expiry times that no longer fit it.
  private void saveTime(long now, List<Stored> added) {
    var changed = new TreeMap<String, Stored>();
    for (var barrier : barriers.values()) {
      var current = asOf(now, barrier);
      if (Math.abs(current.expiryMillis() - barrier.expiryMillis()) > DRIFT_MILLIS_MAX) {
        changed.put(barrier.id(), current);
      }
    }
    added.forEach(barrier -> changed.put(barrier.id(), barrier));
    var batch = new MetaBatch().put(keys.barrierTime(), now);
    changed.forEach((id, barrier) -> batch.put(keys.barrier(id), encode(barrier)));
    meta.apply(batch);
    barriers.putAll(changed);
    isTimeStored = true;
    savedMillis = clock.monotonicMillis();
  }

  /// The barrier with the expiry time that follows from its remaining TTL.
  private Stored asOf(long now, Stored stored) {
    long expiry = stored.expires() ? expiry(now, remainingMillis(stored)) : GcBarrier.FOREVER;
    return new Stored(stored.id(), stored.timestamp(), expiry, stored.deadlineMillis());
  }

  private static long expiry(long now, long ttlMillis) {
    return ttlMillis >= GcBarrier.FOREVER - now ? GcBarrier.FOREVER : now + ttlMillis;
  }

  private Stored withDeadline(String id, long timestamp, long expiryMillis, long now) {
    // The sum may wrap for a distant expiry; the difference in remainingMillis undoes that.
    return new Stored(id, timestamp, expiryMillis, expiryMillis - now + clock.monotonicMillis());
  }

  private long remainingMillis(Stored stored) {
    return stored.deadlineMillis() - clock.monotonicMillis();
  }

  private GcBarrier toBarrier(Stored stored) {
    long seconds =
        stored.expires() ? Math.max(0, remainingMillis(stored)) / 1000 : GcBarrier.FOREVER;
    return new GcBarrier(stored.id(), seconds, stored.timestamp());
  }

  private static byte[] encode(Stored stored) {
    return encode(stored.timestamp(), stored.expiryMillis());
  }

  static byte[] encode(long timestamp, long expiryMillis) {
    return ByteBuffer.allocate(2 * Long.BYTES).putLong(timestamp).putLong(expiryMillis).array();
  }

  private Stored decode(String id, Key metaKey, byte[] value, long time) {
    if (value.length != 2 * Long.BYTES) {
      throw new CairnException(
          ErrorCode.FILE_CORRUPT, "corrupt GC barrier in PD metadata at '" + metaKey + "'");
    }
    var numbers = ByteBuffer.wrap(value);
    return withDeadline(id, numbers.getLong(), numbers.getLong(), time);
  }
}
