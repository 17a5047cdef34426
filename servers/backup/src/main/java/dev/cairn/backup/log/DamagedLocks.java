package dev.cairn.backup.log;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.backup.format.DamagedKeys;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.Reads;
import dev.cairn.mvcc.read.LockScan;
import dev.cairn.mvcc.resolved.LockFilter;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Set;

/// A Region's locks of transactions that a damaged record keeps from being resolved.
///
/// A checkpoint may pass them once the log has lost versions for some of each transaction's keys. A
/// restore then knows that it is incomplete.
///
/// @param txns the start ts of those transactions that have locks in the Region
/// @param lostVersions for the first keys that each would change. They have the earliest commit ts
///   that is possible, so a later commit replaces them
record DamagedLocks(Set<Long> txns, Set<BackupRecord.Version> lostVersions) {
  static final DamagedLocks NONE = new DamagedLocks(Set.of(), Set.of());

  static DamagedLocks scan(Reads reads, KeyRange range, Set<Long> damagedTxns) {
    var found = new HashSet<Long>();
    var changes = new HashMap<Long, Integer>();
    var versions = new HashSet<BackupRecord.Version>();
    LockScan.run(
        reads,
        range,
        (key, lock) -> {
          for (var holder : lock.holders()) {
            if (damagedTxns.contains(holder.startTs()) && LockFilter.PREWRITES.matches(holder)) {
              found.add(holder.startTs());
              if (LockFilter.CHANGES.matches(holder)
                  && changes.merge(holder.startTs(), 1, Integer::sum) <= DamagedKeys.NAMED_MAX) {
                long earliest = Timestamps.max(holder.startTs(), holder.forUpdateTs()) + 1;
                versions.add(new BackupRecord.Version(key, earliest, null, false, true));
              }
            }
          }
          return true;
        });
    return new DamagedLocks(found, versions);
  }
}
