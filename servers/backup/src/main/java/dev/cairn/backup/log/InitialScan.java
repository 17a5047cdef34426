package dev.cairn.backup.log;

import dev.cairn.backup.format.FileRef;
import dev.cairn.backup.format.FlushManifest;
import dev.cairn.backup.scan.RawScanner;
import dev.cairn.backup.scan.SnapshotWriter;
import dev.cairn.backup.scan.Versions;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.history.HistoryBreak;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.CorruptDataException;
import dev.cairn.engine.Reads;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.mvcc.command.SafePointCheck;
import dev.cairn.mvcc.read.ChangeScan;
import dev.cairn.mvcc.record.PairClassifier;
import dev.cairn.mvcc.record.RecordException;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import java.util.List;
import java.util.Optional;

/// Copies what a new subscription cannot know to be in external storage: the versions after the
/// task's checkpoint, and all data that no timestamp dates, which is raw pairs and imports.
///
/// It holds one data file at a time and needs no quota, so it also copies a change of any size.
///
/// Thread: the scan pool.
final class InitialScan {
  private final ExternalStorage storage;
  private final RawFormat format;
  private final LogTask task;
  private final long store;
  private long maxTs;
  private boolean hasRawPairs;

  /// The files of a finished scan, which no manifest lists yet.
  ///
  /// @param maxTs at least every stamp and commit ts in them
  /// @param fromTs the checkpoint that the scan started from
  record Result(
      FlushManifest.Image image,
      List<FileRef> files,
      long maxTs,
      long fromTs,
      boolean hasRawPairs) {}

  /// Unwinds a scan whose subscription was cancelled.
  private static final class Aborted extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  InitialScan(ExternalStorage storage, RawFormat format, LogTask task, long store) {
    this.storage = storage;
    this.format = format;
    this.task = task;
    this.store = store;
  }

  /// Returns empty if the subscription was cancelled, or its data is corrupt or was removed.
  ///
  /// @param breaks those after the checkpoint, listed after the snapshot was taken
  Optional<Result> run(
      Subscription subscription,
      Subscription.Start start,
      List<HistoryBreak> breaks,
      int fileBytes) {
    var view = start.view();
    var range = view.region().range();
    long stamp = start.stamp().value();
    maxTs = stamp;
    var name =
        "log/data/%d/%016x-scan-%d-%d"
            .formatted(store, stamp, view.region().id(), start.position().index());
    var writer = SnapshotWriter.forLog(storage, name, start.position(), stamp, fileBytes);
    Runnable checkActive =
        () -> {
          if (subscription.isCancelled()) {
            throw new Aborted();
          }
        };
    try (var snapshot = subscription.takeSnapshot()) {
      if (snapshot == null) {
        return Optional.empty();
      }
      RawScanner.scan(
          snapshot,
          range,
          format,
          record -> {
            checkActive.run();
            hasRawPairs = true;
            writer.accept(record);
          });
      long importsAfter = BreakCheck.importsAfter(task.startTs(), range, breaks);
      scanVersions(snapshot, range, importsAfter, writer, checkActive);
    } catch (Aborted | CorruptDataException _) {
      return Optional.empty();
    } catch (RecordException e) {
      // A replica that is being removed loses data under its snapshot.
      if (view.confirm() != null) {
        return Optional.empty();
      }
      throw e;
    }
    if (view.confirm() != null) {
      return Optional.empty();
    }
    if (format != RawFormat.V1TTL && SafePointCheck.range(view, range, task.checkpoint()) != null) {
      // Not fatal at once: PD may have a newer checkpoint than the one that this scan started from.
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "the GC safe point has passed the log backup checkpoint " + task.checkpoint());
    }
    var image = new FlushManifest.Image(range, start.position(), stamp);
    return Optional.of(new Result(image, writer.finish(), maxTs, task.checkpoint(), hasRawPairs));
  }

  private void scanVersions(
      Reads reads, KeyRange range, long importsAfter, SnapshotWriter writer, Runnable checkActive) {
    ChangeScan.Visitor copy =
        new ChangeScan.Visitor() {
          @Override
          public void visit(byte[] key, WriteRecord record, boolean isNew) {
            long commitTs = StoredKeys.timestamp(key);
            // An import can arrive after the checkpoint has passed its commit ts.
            boolean isImport =
                record.startTs() == commitTs && Timestamps.isAfter(commitTs, importsAfter);
            if (isNew || (isImport && record.isValidAt(task.checkpoint()))) {
              writer.accept(
                  Versions.of(key, record, valueKey -> reads.get(ColumnFamily.DEFAULT, valueKey)));
              maxTs = Timestamps.max(maxTs, commitTs);
            }
          }

          @Override
          public void visitCorrupt(byte[] key, RecordException problem) {
            if (Timestamps.isAfter(StoredKeys.timestamp(key), task.checkpoint())) {
              writer.accept(Versions.ofCorrupt(key));
            }
          }
        };
    try (var scan = new ChangeScan(reads, range, new PairClassifier(format), task.checkpoint())) {
      while (scan.step(copy)) {
        checkActive.run();
      }
    }
  }
}
