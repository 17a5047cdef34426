package dev.cairn.store.maintenance;

import dev.cairn.engine.raftlog.RaftLog;
import java.util.SortedMap;
import java.util.TreeMap;

/// Selects the entries to drop when the Raft logs of all Regions together are too large, for the
/// disk or for the heap. It selects the oldest, which only a peer that lags far behind can need.
///
/// @param bytesMax the limit of the log's files
/// @param indexBytesMax the limit of the heap that the index of all entries takes
public record RaftLogLimit(RaftLog log, long bytesMax, long indexBytesMax) {
  /// An entry takes 24 bytes, in arrays that grow by doubling.
  static final int INDEX_BYTES_PER_ENTRY = 48;

  /// Low disk space does not lower the limit further, since each truncation may need a flush.
  private static final long LOW_SPACE_LIMIT_MIN = 64L << 20;

  /// The log is cut to this part of its limit, so that it is not cut again at once.
  private static final double KEPT_FRACTION = 7.0 / 8;

  private static final int AGED_DIVISOR = 10;

  /// For each Region, the index through which it should truncate if no peer needs the entries. A
  /// start reads the whole log, and writes to many Regions fill it before any reaches its
  /// threshold.
  public SortedMap<Long, Long> aged() {
    long limit = bytesMax / AGED_DIVISOR;
    return log.diskBytes() > limit ? log.entriesOlderThan(limit / 2) : new TreeMap<>();
  }

  /// For each Region, the index through which it should truncate to free disk space.
  ///
  /// @param freeBytes the disk space above the reserve. The log leaves as much free as it takes.
  public SortedMap<Long, Long> excessOnDisk(long freeBytes) {
    long used = log.diskBytes();
    long limit = Math.min(bytesMax, Math.max(LOW_SPACE_LIMIT_MIN, used / 2 + freeBytes / 2));
    return used > limit ? log.entriesOlderThan((long) (limit * KEPT_FRACTION)) : new TreeMap<>();
  }

  /// The same to free heap. Every long log drops the same fraction of its entries. Short ones stay,
  /// so that their Regions are not woken; together they take at most half of the limit.
  public SortedMap<Long, Long> excessInMemory() {
    var regions = log.groups();
    long total = regions.stream().mapToLong(this::entryCount).sum();
    long limit = indexBytesMax / INDEX_BYTES_PER_ENTRY;
    var excess = new TreeMap<Long, Long>();
    if (total > limit) {
      long shortMax = limit / 2 / regions.size();
      var longLogs = regions.stream().filter(region -> entryCount(region) > shortMax).toList();
      long inLongLogs = Math.max(1, longLogs.stream().mapToLong(this::entryCount).sum());
      double fraction = Math.min(1, (total - limit * KEPT_FRACTION) / inLongLogs);
      for (long region : longLogs) {
        long truncated = log.truncatedIndex(region);
        long dropped = (long) (entryCount(region) * fraction);
        if (dropped > 0) {
          excess.put(region, truncated + dropped);
        }
      }
    }
    return excess;
  }

  private long entryCount(long region) {
    return log.lastIndex(region) - log.truncatedIndex(region);
  }
}
