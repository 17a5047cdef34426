package dev.cairn.backup.restore;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.backup.format.FileRef;
import dev.cairn.backup.format.FullManifest;
import dev.cairn.backup.format.FullManifest.Segment;
import dev.cairn.backup.format.JsonFile;
import dev.cairn.backup.format.RecordFile;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.backup.storage.UnusableDataException;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.error.Invariant;
import dev.cairn.base.tso.Timestamps;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Reads and validates a full backup. Thread-safe.
final class FullBackupReader {
  private final ExternalStorage storage;
  private final FullManifest manifest;
  private final TreeMap<Key, Segment> byStart = new TreeMap<>();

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
    var next = Key.EMPTY;
    for (var segment : manifest.segments()) {
      var range = segment.range();
      if (!range.start().equals(next)
          || (next.isEmpty() && !byStart.isEmpty())
          || !range.contains(next)) {
        throw invalid("its segments do not cover the key space exactly once, at " + range);
      }
      byStart.put(next, segment);
      next = range.end();
    }
    if (byStart.isEmpty() || !next.isEmpty()) {
      throw invalid("its segments do not cover " + new KeyRange(next, Key.EMPTY));
    }
  }

  ExternalStorage storage() {
    return storage;
  }

  FullManifest manifest() {
    return manifest;
  }

  Segment segmentOf(Key key) {
    return Invariant.present(byStart.floorEntry(key), "segment at the empty key").getValue();
  }

  /// See [RestoreSource#checkFilesExist]. Reads only the files that the storage does not list.
  boolean checkFilesExist() {
    Set<String> listed;
    try {
      listed = Set.copyOf(storage.list("data/"));
    } catch (StorageException _) {
      return false;
    }
    for (var segment : manifest.segments()) {
      for (var file : segment.files()) {
        if (!listed.contains(file.name())) {
          var _ = RecordFile.read(storage, file);
        }
      }
    }
    return true;
  }

  /// Passes each record of a segment to `sink`.
  void read(Segment segment, Consumer<BackupRecord> sink) {
    for (var file : segment.files()) {
      for (var batch : RecordFile.read(storage, file)) {
        batch.records().forEach(record -> validate(record, segment, file));
        batch.records().forEach(sink);
      }
    }
  }

  private void validate(BackupRecord record, Segment segment, FileRef file) {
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
