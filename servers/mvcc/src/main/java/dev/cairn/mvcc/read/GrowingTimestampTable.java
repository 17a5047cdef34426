package dev.cairn.mvcc.read;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.tso.Timestamps;
import java.util.Arrays;

/// A [LatestTimestampTable] whose memory follows the number of its keys.
///
/// A table keeps too little of a key to move it to a larger one. So when a table is half full, a
/// larger one takes all further timestamps, and a lookup reads them all. Only the last one evicts
/// many entries. Thread-safe.
final class GrowingTimestampTable {
  /// The sizes of the tables, in parts of the limit.
  private static final int[] SHARES = {1, 3, 12};

  private static final int ALL_SHARES = Arrays.stream(SHARES).sum();

  private final long bytesMax;
  private final long now;

  /// Replaced, never changed. Empty at first, since many stores have no transactions.
  private volatile LatestTimestampTable[] tables = {};

  /// @param now an approximate current PD timestamp
  GrowingTimestampTable(long bytesMax, long now) {
    this.bytesMax = bytesMax;
    this.now = now;
  }

  void add(Key key, long timestamp) {
    var current = tables;
    if (needsTable(current)) {
      current = grow();
    }
    current[current.length - 1].add(key, timestamp);
  }

  private static boolean needsTable(LatestTimestampTable[] tables) {
    return tables.length == 0
        || (tables.length < SHARES.length && tables[tables.length - 1].isHalfFull());
  }

  private synchronized LatestTimestampTable[] grow() {
    var current = tables;
    if (needsTable(current)) {
      long bytes = bytesMax / ALL_SHARES * SHARES[current.length];
      current = Arrays.copyOf(current, current.length + 1);
      current[current.length - 1] = new LatestTimestampTable(bytes, now);
      tables = current;
    }
    return current;
  }

  /// An upper bound on the key's latest timestamp; 0 if it has none.
  long upperBound(Key key) {
    long latest = 0;
    for (var table : tables) {
      latest = Timestamps.max(latest, table.upperBound(key));
    }
    return latest;
  }

  /// Whether [#upperBound] is before `timestamp`, which is not 0.
  boolean isBefore(Key key, long timestamp) {
    for (var table : tables) {
      if (!Timestamps.isBefore(table.upperBound(), timestamp)
          && !Timestamps.isBefore(table.upperBound(key), timestamp)) {
        return false;
      }
    }
    return true;
  }

  /// The memory that the tables take now.
  long bytes() {
    return Arrays.stream(tables).mapToLong(LatestTimestampTable::bytes).sum();
  }
}
