package dev.cairn.pd.service.etcd;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.env.Clock;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Tracks etcd leases and their attached keys. Expiry times are not persisted: a new leader gives
/// every lease its full TTL again.
///
/// Not thread-safe.
final class Lessor {
  /// The maximum TTL in seconds.
  static final long TTL_MAX = 9_000_000_000L;

  /// Shorter TTLs are raised to this many seconds.
  static final long TTL_MIN = 2;

  private final Clock clock;
  private final TreeMap<Long, Lease> leases = new TreeMap<>();

  Lessor(Clock clock) {
    this.clock = clock;
  }

  @Nullable Lease get(long id) {
    return leases.get(id);
  }

  int count() {
    return leases.size();
  }

  boolean has(long id) {
    return leases.containsKey(id);
  }

  /// All leases in order of expiry.
  List<Lease> all() {
    return leases.values().stream()
        .sorted(Comparator.comparingLong(Lease::remainingNanos))
        .toList();
  }

  /// Up to `limit` expired leases.
  List<Lease> expired(int limit) {
    return leases.values().stream().filter(Lease::isExpired).limit(limit).toList();
  }

  /// Adds a lease with a TTL of at least `ttl` seconds.
  Lease add(long id, long ttl) {
    var lease = new Lease(id, Math.max(ttl, TTL_MIN));
    leases.put(id, lease);
    return lease;
  }

  /// Restarts a lease's TTL and returns it, or returns 0 if the lease is missing or expired.
  long renew(long id) {
    var lease = leases.get(id);
    if (lease == null || lease.isExpired()) {
      return 0;
    }
    lease.renew();
    return lease.ttl;
  }

  void remove(long id) {
    leases.remove(id);
  }

  /// Attaches the key to a lease; id 0 means no lease.
  void attach(long id, ByteString key) {
    var lease = leases.get(id);
    if (lease != null) {
      lease.keys.add(RevisionedMap.key(key));
    }
  }

  void detach(long id, ByteString key) {
    var lease = leases.get(id);
    if (lease != null) {
      lease.keys.remove(RevisionedMap.key(key));
    }
  }

  /// A lease and its keys.
  final class Lease {
    private final long id;
    private final long ttl;
    private final TreeSet<Key> keys = new TreeSet<>();
    private long expiryNanos;

    private Lease(long id, long ttl) {
      this.id = id;
      this.ttl = ttl;
      renew();
    }

    long id() {
      return id;
    }

    /// The granted TTL in seconds.
    long ttl() {
      return ttl;
    }

    List<Key> keys() {
      return List.copyOf(keys);
    }

    void renew() {
      expiryNanos = clock.monotonicNanos() + TimeUnit.SECONDS.toNanos(ttl);
    }

    long remainingNanos() {
      return expiryNanos - clock.monotonicNanos();
    }

    boolean isExpired() {
      return remainingNanos() <= 0;
    }
  }
}
