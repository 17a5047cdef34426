package dev.cairn.mvcc.read;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.mvcc.record.StoredKeys;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;

/// Caches the ts of each key's latest write record. Reads use it for a point lookup instead of a
/// seek through every file, and writes use it to skip conflict checks.
///
/// It is notified of every write record that enters the engine, on leaders and followers alike, and
/// keeps an upper bound per key. It reports nothing until [LatestWriteCacheLoader] has loaded the
/// records from before startup, which may have any timestamp.
///
/// One per store; thread-safe.
public final class LatestWriteCache {
  private final long bytesMax;
  private final GrowingTimestampTable latest;
  private volatile boolean isLoaded;

  /// An upper bound on the records that were not loaded.
  private volatile long unloadedTs;

  private final AtomicLong highestTs = new AtomicLong();

  /// Creates an empty cache.
  ///
  /// @param now PD's timestamp to within a year; the local clock is good enough
  /// @param bytesMax table size limit; about eight bytes per key
  public LatestWriteCache(long now, long bytesMax) {
    this.bytesMax = bytesMax;
    this.latest = new GrowingTimestampTable(bytesMax, now);
  }

  /// Records a key of the `write` column family. Must be called for every put before it becomes
  /// readable, starting before any query.
  public void onWrite(byte[] version) {
    if (version.length >= Long.BYTES) {
      long timestamp = StoredKeys.timestamp(version);
      var key = StoredKeys.key(version);
      latest.add(key, timestamp);
      if (Timestamps.isAfter(timestamp, highestTs.get()) && MemComparable.isEncoded(key.bytes())) {
        highestTs.accumulateAndGet(timestamp, Timestamps::max);
      }
    }
  }

  /// About how many keys fit with few evictions.
  public long capacity() {
    return bytesMax / Long.BYTES * 2 / 3;
  }

  /// An upper bound on the ts of all transactional records; empty until the cache is loaded.
  public OptionalLong highestTs() {
    return isLoaded
        ? OptionalLong.of(Timestamps.max(unloadedTs, highestTs.get()))
        : OptionalLong.empty();
  }

  /// Marks the records from before startup as loaded, except for some at or below `timestamp`.
  public void markLoadedAbove(long timestamp) {
    unloadedTs = timestamp;
    isLoaded = true;
  }

  /// Marks the records from before startup as loaded.
  void markLoaded() {
    markLoadedAbove(0);
  }

  /// An upper bound on the ts of the key's records readable before this call, or 0 if unknown.
  public long latestWriteTs(Key key) {
    // Read the flag and the bound first: they say how complete the table is.
    if (!isLoaded) {
      return 0;
    }
    long bound = unloadedTs;
    long found = latest.upperBound(key);
    return Timestamps.isBefore(found, bound) ? 0 : found;
  }

  /// Whether all records of the key readable before this call are older than `timestamp`; false if
  /// unknown.
  public boolean hasNoWriteSince(Key key, long timestamp) {
    return isLoaded && Timestamps.isAfter(timestamp, unloadedTs) && latest.isBefore(key, timestamp);
  }
}
