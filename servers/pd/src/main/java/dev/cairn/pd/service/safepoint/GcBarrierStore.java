package dev.cairn.pd.service.safepoint;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.env.Clock;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaStore;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The stored barriers of one scope. Their TTLs run in monotonic time, so a clock jump neither ends
/// nor extends them; the stored expiry time serves only the next leader.
///
/// Not thread-safe; a change is durable when its call returns.
final class GcBarrierStore {
  private final MetaStore meta;
  private final Clock clock;
  private final MetaKeys.Gc keys;
  private final TreeMap<String, Stored> barriers = new TreeMap<>();

  /// @param deadlineMillis the expiry in monotonic time
  private record Stored(String id, long timestamp, long expiryMillis, long deadlineMillis) {}

  GcBarrierStore(MetaStore meta, Clock clock, MetaKeys.Gc keys) {
    this.meta = meta;
    this.clock = clock;
    this.keys = keys;
    int prefix = keys.barrier("").length();
    for (var pair : meta.range(keys.barriers(), Integer.MAX_VALUE)) {
      var id = new String(pair.key().bytes(), UTF_8).substring(prefix);
      barriers.put(id, decode(id, pair.key(), pair.value()));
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
    var stored = withDeadline(id, timestamp, expiry(ttlSeconds));
    meta.apply(new MetaBatch().put(keys.barrier(id), encode(stored)));
    barriers.put(id, stored);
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

  void removeExpired() {
    var expired =
        barriers.values().stream().filter(barrier -> remainingMillis(barrier) <= 0).toList();
    expired.forEach(barrier -> remove(barrier.id()));
  }

  /// Adds to `batch` a copy, under `target`, of each barrier that is not global.
  void copyTo(MetaKeys.Gc target, MetaBatch batch) {
    barriers.values().stream()
        .filter(barrier -> !toBarrier(barrier).isGlobal())
        .forEach(barrier -> batch.put(target.barrier(barrier.id()), encode(barrier)));
  }

  private long expiry(long ttlSeconds) {
    long now = clock.wallMillis();
    return ttlSeconds >= (GcBarrier.FOREVER - now) / 1000
        ? GcBarrier.FOREVER
        : now + ttlSeconds * 1000;
  }

  private Stored withDeadline(String id, long timestamp, long expiryMillis) {
    // The sum may wrap for a distant expiry; the difference in remainingMillis undoes that.
    long deadline = expiryMillis - clock.wallMillis() + monotonicMillis();
    return new Stored(id, timestamp, expiryMillis, deadline);
  }

  private long remainingMillis(Stored stored) {
    return stored.deadlineMillis() - monotonicMillis();
  }

  private long monotonicMillis() {
    return TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos());
  }

  private GcBarrier toBarrier(Stored stored) {
    long seconds =
        stored.expiryMillis() == GcBarrier.FOREVER
            ? GcBarrier.FOREVER
            : Math.max(0, remainingMillis(stored)) / 1000;
    return new GcBarrier(stored.id(), seconds, stored.timestamp());
  }

  private static byte[] encode(Stored stored) {
    return encode(stored.timestamp(), stored.expiryMillis());
  }

  static byte[] encode(long timestamp, long expiryMillis) {
    return ByteBuffer.allocate(2 * Long.BYTES).putLong(timestamp).putLong(expiryMillis).array();
  }

  private Stored decode(String id, Key metaKey, byte[] value) {
    if (value.length != 2 * Long.BYTES) {
      throw new CairnException(
          ErrorCode.FILE_CORRUPT, "corrupt GC barrier in PD metadata at '" + metaKey + "'");
    }
    var numbers = ByteBuffer.wrap(value);
    return withDeadline(id, numbers.getLong(), numbers.getLong());
  }
}
