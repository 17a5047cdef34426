package dev.cairn.mvcc.read;

import dev.cairn.base.bytes.Key;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.Timestamps;
import org.jspecify.annotations.Nullable;

/// Caches the ts of each key's latest write record. Reads use it for a point lookup instead of a
/// seek through every file, and writes use it to skip conflict checks.
///
/// It is notified of every write record that enters the engine, on leaders and followers alike, and
/// keeps an upper bound per key. It reports nothing until [EarlierRecords] has loaded the records
/// from before startup, which may have any timestamp.
///
/// One per store; thread-safe.
public final class NewestRecords {
  private final long started;
  private final long bytesMax;

  /// Allocated on the first record, since many stores have no transactions.
  private volatile @Nullable LatestTimestamps latest;

  private volatile boolean knowsEarlier;

  /// Creates an empty cache.
  ///
  /// @param now PD's timestamp to within a year; the local clock is good enough
  /// @param bytesMax table size limit; about eight bytes per key
  public NewestRecords(long now, long bytesMax) {
    this.started = now;
    this.bytesMax = bytesMax;
  }

  /// Records a key of the `write` column family. Must be called for every put before it becomes
  /// readable, starting before any query.
  public void comes(byte[] version) {
    if (version.length >= Long.BYTES) {
      long timestamp = StoredKeys.timestamp(version);
      var known = latest;
      var table = known == null ? newTable() : known;
      table.add(StoredKeys.key(version), timestamp);
    }
  }

  /// Marks the records from before startup as loaded.
  void knowsEarlier() {
    knowsEarlier = true;
  }

  private synchronized LatestTimestamps newTable() {
    var known = latest;
    if (known == null) {
      known = new LatestTimestamps(bytesMax, started);
      latest = known;
    }
    return known;
  }

  private long latest(Key key) {
    var known = latest;
    return known == null ? 0 : known.of(key);
  }

  /// An upper bound on the ts of the key's records readable before this call, or 0 if unknown.
  public long newest(Key key) {
    // Read the flag first: the table is complete only once it is set.
    return knowsEarlier ? latest(key) : 0;
  }

  /// Whether all records of the key readable before this call are older than `timestamp`; false if
  /// unknown.
  public boolean areOlder(Key key, long timestamp) {
    return knowsEarlier && Timestamps.isAfter(timestamp, latest(key));
  }
}
