package dev.cairn.engine.rocks;

import dev.cairn.engine.ColumnFamily;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/// Compacts tombstones to free disk space. RocksDB does this by itself only when more writes
/// arrive, and there are none while the disk is full.
///
/// It compacts one file with tombstones at a time, with the files that it overlaps below, so it
/// needs little more temporary space than one compaction.
final class TombstoneCompaction {
  private TombstoneCompaction() {}

  static void run(RocksDB db, ColumnFamilyHandles families) throws RocksDBException {
    var byFamily = new HashMap<String, List<LiveFileMetaData>>();
    for (var file : db.getLiveFilesMetaData()) {
      if (file.numDeletions() > 0) {
        var name = new String(file.columnFamilyName(), StandardCharsets.US_ASCII);
        byFamily.computeIfAbsent(name, _ -> new ArrayList<>()).add(file);
      }
    }
    try (var options =
        new CompactRangeOptions()
            .setExclusiveManualCompaction(false)
            .setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized)) {
      for (var family : ColumnFamily.values()) {
        if (!families.isCompactable(family)) {
          continue;
        }
        for (var file : byFamily.getOrDefault(family.familyName(), List.of())) {
          db.compactRange(families.of(family), file.smallestKey(), file.largestKey(), options);
        }
      }
    }
  }
}
