package dev.cairn.backup.log;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.backup.format.DefinitionsFile;
import dev.cairn.backup.format.DestroyedRange;
import dev.cairn.backup.format.FileRef;
import dev.cairn.backup.format.FlushManifest;
import dev.cairn.backup.format.JsonFile;
import dev.cairn.backup.format.LogBreak;
import dev.cairn.backup.format.LogDataFile;
import dev.cairn.backup.format.LogEvents;
import dev.cairn.backup.format.LogHeader;
import dev.cairn.backup.format.RecordBatch;
import dev.cairn.backup.scan.SnapshotWriter;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.backup.storage.StorageUnavailableException;
import dev.cairn.base.bytes.RangeMax;
import dev.cairn.base.tso.Timestamps;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;

/// Writes the flushes of one session to external storage: data files, then the manifest, then the
/// inventory that names it.
///
/// Thread: the flush thread; [#hasWritten] from any.
final class FlushWriter {
  private final ExternalStorage storage;
  private final LogTask task;
  private final long store;
  private final LogTaskGateway pd;
  private final InventoryWriter inventory;
  private String previous = "";

  /// What one flush writes.
  record Content(
      List<Subscription.Change> changes,
      List<InitialScan.Result> scans,
      List<RegionCheckpoint> checkpoints) {}

  FlushWriter(ExternalStorage storage, LogTask task, long store, LogTaskGateway pd) {
    this.storage = storage;
    this.task = task;
    this.store = store;
    this.pd = pd;
    this.inventory = new InventoryWriter(storage, task.startTs(), store);
  }

  /// Checks the header and claims the log. The first call that succeeds also tests a write.
  ///
  /// @param ts a timestamp from PD that no later flush precedes
  void checkStorage(long ts) {
    checkHeader();
    if (!inventory.hasWritten()) {
      checkNotEnded();
    }
    pd.claim(storage, task.startTs());
    inventory.open(ts);
  }

  boolean hasWritten() {
    return inventory.hasWritten();
  }

  /// PD may have forgotten why a task has failed, but a restore would still end there.
  private void checkNotEnded() {
    NavigableSet<Long> ends;
    try {
      ends = LogEvents.BREAKS.list(storage);
    } catch (StorageUnavailableException e) {
      throw e;
    } catch (StorageException _) {
      // A store needs no right to list the storage. `log status --storage` reports the end then.
      return;
    }
    if (!ends.isEmpty()) {
      throw endedAt(LogEvents.BREAKS.read(storage, ends.first()));
    }
  }

  private static FatalTaskException endedAt(LogBreak end) {
    return new FatalTaskException(
        "the log cannot continue, because %s and the log lacks that change; stop the task, start a new one and take a full backup"
            .formatted(end.cause()));
  }

  /// Throws [FatalTaskException] unless the storage is the one in which the task was started.
  private void checkHeader() {
    var header = JsonFile.read(storage, LogHeader.NAME, LogHeader.class);
    if (header == null) {
      throw new FatalTaskException(
          "cannot find %s in %s; all stores must share the storage, and it must not be deleted"
              .formatted(LogHeader.NAME, storage.location()));
    }
    if (header.startTs() != task.startTs()) {
      throw new FatalTaskException(
          "%s holds the log of another task".formatted(storage.location()));
    }
  }

  void write(DefinitionsFile definitions) {
    checkStorage(definitions.ts());
    LogEvents.DEFINITIONS.write(storage, definitions.ts(), definitions);
    inventory.add(definitions);
  }

  /// Ends the log, and returns the error for the task.
  FatalTaskException end(LogBreak end) {
    checkHeader();
    pd.claim(storage, task.startTs());
    LogEvents.BREAKS.write(storage, end.ts(), end);
    return endedAt(end);
  }

  /// @param now a timestamp from PD that no later flush precedes
  void write(DestroyedRange destroyed, long now) {
    checkStorage(now);
    LogEvents.DESTROYED.write(storage, destroyed.ts(), destroyed);
    inventory.add(destroyed);
  }

  /// Returns the bytes written.
  ///
  /// @param flushTs a timestamp that no other flush of this store has; at least every stamp
  /// @param fileBytes a data file exceeds this by less than one record
  long write(Content content, long flushTs, int fileBytes) {
    checkStorage(flushTs);
    var files =
        UnlistedFiles.writeAllOrNone(
            storage, target -> writeChanges(target, content.changes(), flushTs, fileBytes));
    var images = new ArrayList<FlushManifest.Image>();
    long maxTs = Timestamps.max(flushTs, maxCommitTs(content.changes()));
    long scannedFromTs = 0;
    for (var scan : content.scans()) {
      scannedFromTs = Timestamps.max(scannedFromTs, scan.fromTs());
      files.addAll(scan.files());
      images.add(scan.image());
      maxTs = Timestamps.max(maxTs, scan.maxTs());
    }
    var manifest =
        new FlushManifest(
            task.startTs(),
            store,
            flushTs,
            maxTs,
            files,
            images,
            byRange(content.checkpoints()),
            previous,
            scannedFromTs);
    JsonFile.write(storage, manifest.objectName(), manifest);
    inventory.add(manifest);
    previous = manifest.objectName();
    return files.stream().mapToLong(FileRef::size).sum();
  }

  /// A change may span files. Each of its batches has the position of its first record.
  private List<FileRef> writeChanges(
      ExternalStorage target, List<Subscription.Change> changes, long flushTs, int fileBytes) {
    var files = new ArrayList<FileRef>();
    var batches = new ArrayList<RecordBatch>();
    long bytes = 0;
    for (var change : changes) {
      var records = change.records();
      int end = 0;
      while (end < records.size()) {
        int start = end;
        while (end < records.size() && bytes < fileBytes) {
          bytes += SnapshotWriter.heapBytes(records.get(end++));
        }
        batches.add(
            new RecordBatch(
                change.position().plus(start),
                change.stamp().value(),
                records.subList(start, end)));
        if (bytes >= fileBytes) {
          files.add(writeFile(target, batches, flushTs, files.size()));
          batches.clear();
          bytes = 0;
        }
      }
    }
    if (!batches.isEmpty()) {
      files.add(writeFile(target, batches, flushTs, files.size()));
    }
    return files;
  }

  private FileRef writeFile(
      ExternalStorage target, List<RecordBatch> batches, long flushTs, int number) {
    return LogDataFile.write(
        target, "log/data/%d/%016x-%d".formatted(store, flushTs, number), batches);
  }

  private static long maxCommitTs(List<Subscription.Change> changes) {
    long max = 0;
    for (var change : changes) {
      for (var record : change.records()) {
        if (record instanceof BackupRecord.Version version && !version.lost()) {
          max = Timestamps.max(max, version.commitTs());
        }
      }
    }
    return max;
  }

  /// Joins adjacent Regions with the same checkpoint, as all without locks have.
  static List<FlushManifest.Checkpoint> byRange(List<RegionCheckpoint> checkpoints) {
    var joined = new RangeMax<>(0L);
    checkpoints.forEach(checkpoint -> joined.raise(checkpoint.region().range(), checkpoint.ts()));
    return joined.spans().stream()
        .filter(span -> span.value() != 0)
        .map(span -> new FlushManifest.Checkpoint(span.range(), span.value()))
        .toList();
  }
}
