package dev.cairn.backup.full;

import dev.cairn.base.bytes.KeyRange;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// What one request asks a store to back up.
///
/// @param ranges disjoint ranges of stored keys
/// @param backupTs the timestamp at which transactional data is read
/// @param bytesPerSecond the limit on the keys and values read; 0 for none
/// @param concurrency the most Regions that are read at once
public record BackupSpec(
    List<KeyRange> ranges,
    long backupTs,
    KnownLocks knownLocks,
    long bytesPerSecond,
    int concurrency) {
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
    return new BackupSpec(ranges, backupTs, KnownLocks.NONE, 0, 1);
  }
}
