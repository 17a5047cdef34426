package dev.cairn.cdc;

import dev.cairn.base.env.Clock;
import dev.cairn.base.tso.Timestamps;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.Set;
import kvproto.cdcpb.Error;

/// Divides memory and progress messages among a store's streams. Thread: the worker's loop.
final class FeedStreams {
  private static final long STALL_NANOS_MAX = 30_000_000_000L;
  private static final long HEARTBEAT_NANOS = 1_000_000_000L;

  /// A stream without commits may belong to a client that holds back those of another store, so it
  /// is told early too. With more such streams than this, they take turns.
  private static final int IDLE_STREAMS_PER_ROUND = 32;

  private final Set<FeedStream> streams = new LinkedHashSet<>();
  private final FeedLimits limits;
  private final Clock clock;
  private long queuedBytes;
  private long scannedBytes;
  private long unreadBytes;
  private long subscriptions;
  private long subscriptionBytes;
  private long rows;
  private long congestions;
  private int idleTurns;

  FeedStreams(FeedLimits limits, Clock clock) {
    this.limits = limits;
    this.clock = clock;
  }

  void add(FeedStream stream) {
    streams.add(stream);
  }

  void remove(FeedStream stream) {
    streams.remove(stream);
    stream.close();
  }

  boolean isEmpty() {
    return streams.isEmpty();
  }

  long nanos() {
    return clock.monotonicNanos();
  }

  boolean hasTooManySubscriptions() {
    return subscriptionBytes > limits.memoryBytes();
  }

  void onSubscribed(int bytes) {
    subscriptionBytes += bytes;
    subscriptions++;
  }

  void onEnded(int bytes, Error error) {
    subscriptionBytes -= bytes;
    subscriptions--;
    congestions += error.hasCongested() ? 1 : 0;
  }

  void onRows(int count) {
    rows += count;
  }

  void addQueued(long bytes) {
    queuedBytes += bytes;
  }

  void addScanned(long bytes) {
    scannedBytes += bytes;
  }

  /// Whether a scan may read its next step. What it has read is never dropped for the quota, or a
  /// scan of large values could fail at the same place each time.
  boolean hasRoomForScan() {
    return scannedBytes <= limits.unreadBytes();
  }

  void addUnread(long bytes) {
    unreadBytes += bytes;
  }

  boolean hasTooMuchUnread() {
    return unreadBytes > limits.unreadBytes();
  }

  /// The clients that are furthest behind lose their subscriptions.
  void enforceQuota() {
    while (queuedBytes > limits.memoryBytes() / 2) {
      Collections.max(streams, Comparator.comparingLong(FeedStream::queuedBytes)).congest();
    }
  }

  /// Sends heartbeats, and ends the subscriptions of stalled clients.
  void tick() {
    idleTurns = IDLE_STREAMS_PER_ROUND;
    long now = nanos();
    for (var stream : streams) {
      stream.flush();
      if (stream.stalledNanos() > STALL_NANOS_MAX) {
        stream.dropStalled();
        if (hasTooMuchUnread()) {
          stream.disconnect();
        }
      } else if (now - stream.resolvedNanos() >= HEARTBEAT_NANOS) {
        stream.sendResolved();
      }
    }
    enforceQuota();
  }

  void sendResolved() {
    var idle = new ArrayList<FeedStream>();
    for (var stream : streams) {
      switch (stream.progress()) {
        case NONE -> {}
        case IDLE -> idle.add(stream);
        case URGENT -> stream.sendResolved();
      }
    }
    idle.sort(Comparator.comparingLong(FeedStream::resolvedNanos));
    for (int i = 0; i < idle.size() && idleTurns > 0; i++, idleTurns--) {
      idle.get(i).sendResolved();
    }
  }

  /// @param now PD's time as a timestamp
  FeedStats stats(int scans, long observedBytes, long now) {
    long oldest =
        streams.stream()
            .flatMap(stream -> stream.subscriptions().stream())
            .mapToLong(FeedSubscription::position)
            .filter(ts -> ts > 0)
            .reduce(now, Math::min);
    return new FeedStats(
        streams.size(),
        subscriptions,
        scans,
        observedBytes + queuedBytes + scannedBytes,
        Timestamps.physicalMillis(now - oldest),
        rows,
        congestions);
  }
}
