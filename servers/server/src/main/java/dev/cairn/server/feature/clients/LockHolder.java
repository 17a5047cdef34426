package dev.cairn.server.feature.clients;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import kvproto.cairnpb.HeldLock;

/// A transaction that has, or recently had, a lock on this store. Thread-safe.
final class LockHolder {
  /// A waiter asks again within about a second, unless it has given up.
  private static final Duration WAITER_EXPIRY = Duration.ofSeconds(5);

  /// After this long without a blocked request, the lock no longer counts as blocking.
  private static final Duration BLOCKING_PAUSE_MAX = Duration.ofSeconds(30);

  private static final Duration READ_WAIT_MIN = Duration.ofSeconds(1);
  private static final int WAITERS_MAX = 100;
  private static final int WAITING_CLIENTS_MAX = 5;

  private final long startTs;
  private final long seenNanos;

  /// By start ts, the latest last.
  private final SequencedMap<Long, Waiter> waiters = new LinkedHashMap<>();

  /// When each read ts first met it.
  private final SequencedMap<Long, Long> readers = new LinkedHashMap<>();

  private Place place;
  private String client = "";
  private boolean isBlocking;
  private long firstBlockedNanos;
  private long lastBlockedNanos;

  /// Where one of its locks is. `key` is as clients send it.
  record Place(long region, ByteString key) {
    /// A copy, as the key may be a part of a large request.
    Place detached() {
      return new Place(region, ByteString.copyFrom(key.asReadOnlyByteBuffer()));
    }
  }

  private record Waiter(String client, long nanos) {}

  LockHolder(long startTs, Place place, long nowNanos) {
    this.startTs = startTs;
    this.place = place.detached();
    this.seenNanos = nowNanos;
  }

  long startTs() {
    return startTs;
  }

  /// When the store first saw it.
  long seenNanos() {
    return seenNanos;
  }

  /// The lock that has last blocked a request, or else the first one.
  synchronized Place place() {
    return place;
  }

  /// Empty if the store has seen no request of it.
  synchronized String client() {
    return client;
  }

  synchronized void setClient(String name) {
    client = name;
  }

  /// Records that its lock at `blocked` has kept another transaction from going on.
  synchronized void onBlocked(Place blocked, long waiterTs, String waiterClient, long nowNanos) {
    if (!isBlockingAt(nowNanos)) {
      firstBlockedNanos = nowNanos;
    }
    isBlocking = true;
    lastBlockedNanos = nowNanos;
    place = place.equals(blocked) ? place : blocked.detached();
    waiters.putLast(waiterTs, new Waiter(waiterClient, nowNanos));
    if (waiters.size() > WAITERS_MAX) {
      waiters.pollFirstEntry();
    }
  }

  /// Records that a read has met its lock. Most then bypass it, so only one that comes back counts.
  synchronized void onRead(Place met, long readerTs, String readerClient, long nowNanos) {
    var firstNanos = readers.putIfAbsent(readerTs, nowNanos);
    if (readers.size() > WAITERS_MAX) {
      readers.pollFirstEntry();
    }
    if (firstNanos != null && nowNanos - firstNanos >= READ_WAIT_MIN.toNanos()) {
      onBlocked(met, readerTs, readerClient, nowNanos);
    }
  }

  private boolean isBlockingAt(long nowNanos) {
    return isBlocking && nowNanos - lastBlockedNanos <= BLOCKING_PAUSE_MAX.toNanos();
  }

  synchronized HeldLock report(long nowNanos) {
    waiters.values().removeIf(waiter -> nowNanos - waiter.nanos > WAITER_EXPIRY.toNanos());
    var waitingClients =
        waiters.values().stream().map(Waiter::client).distinct().limit(WAITING_CLIENTS_MAX);
    long blockingNanos = isBlockingAt(nowNanos) ? lastBlockedNanos - firstBlockedNanos : 0;
    return HeldLock.newBuilder()
        .setStartTs(startTs)
        .setKey(HeldLocks.head(place.key))
        .setRegionId(place.region)
        .setClient(client)
        .setWaiters(waiters.size())
        .addAllWaitingClients(waitingClients.toList())
        .setBlockingMs(Duration.ofNanos(blockingNanos).toMillis())
        .build();
  }
}
