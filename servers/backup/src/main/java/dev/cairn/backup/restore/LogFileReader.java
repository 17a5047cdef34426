package dev.cairn.backup.restore;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.backup.format.DestroyedRange;
import dev.cairn.backup.format.FileRef;
import dev.cairn.backup.format.LogEvents;
import dev.cairn.backup.format.Position;
import dev.cairn.backup.format.RecordBatch;
import dev.cairn.backup.format.RecordFile;
import dev.cairn.backup.scan.SnapshotWriter;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.backup.storage.StrictStorage;
import dev.cairn.base.error.Invariant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Reads the data files of a log in groups of bounded size, since a long log has many small ones.
///
/// @param forEach fetches a group's files, possibly in parallel
record LogFileReader(ExternalStorage log, BiConsumer<List<FileRef>, Consumer<FileRef>> forEach) {
  private static final long GROUP_BYTES = 64 << 20;
  private static final int GROUP_FILES_MAX = 1024;

  interface RecordVisitor {
    void visit(BackupRecord record, Position position, long stamp);
  }

  /// Passes all records to `visitor`, in order and on the caller's thread. A file that is missing
  /// or damaged goes to `onUnusable`; a failure of the storage is thrown.
  void read(
      Collection<FileRef> files,
      RecordVisitor visitor,
      BiConsumer<FileRef, StorageException> onUnusable) {
    var group = new ArrayList<FileRef>();
    long bytes = 0;
    for (var file : files) {
      group.add(file);
      bytes += file.dataBytes() + file.records() * SnapshotWriter.RECORD_OVERHEAD_BYTES;
      if (bytes >= GROUP_BYTES || group.size() == GROUP_FILES_MAX) {
        readGroup(group, visitor, onUnusable);
        group.clear();
        bytes = 0;
      }
    }
    readGroup(group, visitor, onUnusable);
  }

  private void readGroup(
      List<FileRef> group,
      RecordVisitor visitor,
      BiConsumer<FileRef, StorageException> onUnusable) {
    var fetched = new ConcurrentHashMap<String, List<RecordBatch>>();
    var unusable = new ConcurrentHashMap<String, StorageException>();
    forEach.accept(
        group,
        file -> {
          try {
            fetched.put(file.name(), RecordFile.read(new StrictStorage(log), file));
          } catch (StorageException e) {
            unusable.put(file.name(), e);
          }
        });
    for (var file : group) {
      var problem = unusable.get(file.name());
      if (problem != null) {
        onUnusable.accept(file, problem);
        continue;
      }
      for (var batch : Invariant.present(fetched.get(file.name()), "fetched log file")) {
        for (int i = 0; i < batch.records().size(); i++) {
          visitor.visit(batch.records().get(i), batch.position().plus(i), batch.stamp());
        }
      }
    }
  }

  /// The ranges that were destroyed after `fromTs` and up to `toTs`. The copy in an inventory
  /// stands in for a file that is lost.
  Collection<DestroyedRange> destroyedRanges(LogBackupIndex index, long fromTs, long toTs) {
    var byTs = new TreeMap<Long, DestroyedRange>(Long::compareUnsigned);
    index.inventories().destroyed().forEach(copy -> byTs.put(copy.ts(), copy));
    for (long ts : LogEvents.DESTROYED.list(log).subSet(fromTs, false, toTs, true)) {
      byTs.computeIfAbsent(ts, _ -> LogEvents.DESTROYED.read(log, ts));
    }
    return byTs.subMap(fromTs, false, toTs, true).values();
  }
}
