package dev.cairn.backup.restore;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.backup.format.FileRef;
import dev.cairn.backup.format.FullManifest;
import dev.cairn.backup.format.JsonFile;
import dev.cairn.backup.format.RecordFile;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.NameSet;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.backup.storage.UnusableDataException;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.tso.Timestamps;
import java.util.function.Consumer;

/// Reads and validates a full backup. Thread-safe.
final class FullBackupReader {
  private final ExternalStorage storage;
  private final FullManifest manifest;
  private final SegmentIndex segments;

  FullBackupReader(ExternalStorage storage) {
    this.storage = storage;
    var found = JsonFile.read(storage, FullManifest.NAME, FullManifest.class);
    if (found == null) {
      throw new StorageException(
          "there is no complete full backup in %s: %s is missing"
              .formatted(storage.location(), FullManifest.NAME));
    }
    manifest = found;
    if (Timestamps.isBefore(manifest.finishedTs(), manifest.backupTs())) {
      throw invalid("it finished before its backup ts");
    }
    segments = new SegmentIndex(storage, manifest);
    boolean isCovered = false;
    var next = Key.EMPTY;
    for (var segment : segments.all()) {
      var range = segment.range();
      if (!range.start().equals(next) || isCovered || !range.contains(next)) {
        throw invalid("its segments do not cover the key space exactly once, at " + range);
      }
      next = range.end();
      isCovered = next.isEmpty();
    }
    if (!isCovered) {
      throw invalid("its segments do not cover " + new KeyRange(next, Key.EMPTY));
    }
  }

  ExternalStorage storage() {
    return storage;
  }

  FullManifest manifest() {
    return manifest;
  }

  SegmentIndex segments() {
    return segments;
  }

  SegmentIndex.Entry segmentOf(Key key) {
    return segments.containing(key);
  }

  /// See [RestoreSource#checkFilesExist]. Reads only the files that the storage does not list.
  boolean checkFilesExist() {
    NameSet listed;
    try {
      listed = NameSet.list(storage, FullManifest.DATA_DIRECTORY);
    } catch (StorageException _) {
      return false;
    }
    manifest.forEachSegment(
        storage,
        segment -> {
          for (var file : segment.files()) {
            if (!listed.contains(file.name())) {
              var _ = RecordFile.read(storage, file);
            }
          }
        });
    return true;
  }

  /// Passes each record of a segment to `sink`.
  void read(SegmentIndex.Entry segment, Consumer<BackupRecord> sink) {
    for (var file : segments.files(segment)) {
      for (var batch : RecordFile.read(storage, file)) {
        batch.records().forEach(record -> validate(record, segment, file));
        batch.records().forEach(sink);
      }
    }
  }

  private void validate(BackupRecord record, SegmentIndex.Entry segment, FileRef file) {
    var key =
        switch (record) {
          case BackupRecord.Version version
              when version.value() != null
                  && !Timestamps.isAfter(version.commitTs(), manifest.backupTs()) ->
              version.key();
          case BackupRecord.Raw raw when raw.value() != null -> raw.key();
          default ->
              throw invalid(file.name() + " has a deletion or a version after the backup ts");
        };
    if (!segment.range().contains(key)) {
      throw invalid(file.name() + " has key " + key + " outside its segment " + segment.range());
    }
  }

  private StorageException invalid(String reason) {
    return new UnusableDataException(
        "the full backup in " + storage.location() + " is invalid: " + reason);
  }
}
