package dev.cairn.backup.full;

import dev.cairn.base.bytes.KeyRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// What one request asks a store to back up.
///
/// @param ranges sorted, disjoint ranges of stored keys
/// @param backupTs the timestamp at which transactional data is read; 0 if none is
/// @param bytesPerSecond the limit on the keys and values read; 0 for none
/// @param concurrency the most Regions that are read at once
/// @param anyReplica whether the Regions that the store does not lead are read too
public record BackupSpec(
    List<KeyRange> ranges,
    long backupTs,
    KnownLocks knownLocks,
    long bytesPerSecond,
    int concurrency,
    boolean anyReplica) {
  /// The transactions whose locks need not be waited for, by start ts.
  ///
  /// @param invisible those that commit after the backup ts or never
  /// @param committed the commit ts of those that committed up to the backup ts
  public record KnownLocks(Set<Long> invisible, Map<Long, Long> committed) {
    /// No transactions.
    public static final KnownLocks NONE = new KnownLocks(Set.of(), Map.of());
  }

  /// All data at `backupTs`, one Region at a time and without a rate limit.
  public static BackupSpec of(List<KeyRange> ranges, long backupTs) {
    return new BackupSpec(ranges, backupTs, KnownLocks.NONE, 0, 1, false);
  }

  /// The parts of the ranges that lie in `region`. A request of BR has a range for each table and
  /// index, so they are found by binary search.
  List<KeyRange> partsIn(KeyRange region) {
    int found = Collections.binarySearch(ranges, region, Comparator.comparing(KeyRange::start));
    var parts = new ArrayList<KeyRange>();
    for (var range : ranges.subList(found >= 0 ? found : Math.max(0, -found - 2), ranges.size())) {
      if (range.overlaps(region)) {
        parts.add(range.intersection(region));
      } else if (range.start().compareTo(region.start()) > 0) {
        break;
      }
    }
    return parts;
  }
}
