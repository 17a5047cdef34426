package dev.cairn.pd.safepoint;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.env.Clock;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.pd.meta.MetaBatch;
import dev.cairn.pd.meta.MetaKeys;
import dev.cairn.pd.meta.MetaStore;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The stored barriers of one scope. Not thread-safe; a change is durable when its call returns.
final class GcBarrierStore {
  private final MetaStore meta;
  private final Clock clock;
  private final MetaKeys.Gc keys;
  private final TreeMap<String, Stored> barriers = new TreeMap<>();

  private record Stored(String id, long timestamp, long expiryMillis) {}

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
    long now = clock.wallMillis();
    return barriers.values().stream()
        .filter(barrier -> barrier.expiryMillis() > now)
        .map(this::toBarrier)
        .toList();
  }

  GcBarrier put(String id, long timestamp, long ttlSeconds) {
    var stored = new Stored(id, timestamp, expiry(ttlSeconds));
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
    long now = clock.wallMillis();
    var expired =
        barriers.values().stream().filter(barrier -> barrier.expiryMillis() <= now).toList();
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

  private GcBarrier toBarrier(Stored stored) {
    long seconds =
        stored.expiryMillis() == GcBarrier.FOREVER
            ? GcBarrier.FOREVER
            : Math.max(0, stored.expiryMillis() - clock.wallMillis()) / 1000;
    return new GcBarrier(stored.id(), seconds, stored.timestamp());
  }

  private static byte[] encode(Stored stored) {
    return ByteBuffer.allocate(2 * Long.BYTES)
        .putLong(stored.timestamp())
        .putLong(stored.expiryMillis())
        .array();
  }

  private static Stored decode(String id, Key metaKey, byte[] value) {
    if (value.length != 2 * Long.BYTES) {
      throw new CairnException(
          ErrorCode.FILE_CORRUPT, "corrupt GC barrier in PD metadata at '" + metaKey + "'");
    }
    var numbers = ByteBuffer.wrap(value);
    return new Stored(id, numbers.getLong(), numbers.getLong());
  }
}
