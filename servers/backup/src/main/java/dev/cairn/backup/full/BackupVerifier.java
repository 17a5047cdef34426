package dev.cairn.backup.full;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.backup.format.DefinitionsFile;
import dev.cairn.backup.format.FileRef;
import dev.cairn.backup.format.FullManifest;
import dev.cairn.backup.format.FullManifest.Segment;
import dev.cairn.backup.format.JsonFile;
import dev.cairn.backup.format.RecordFile;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.backup.storage.StorageUnavailableException;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.ColumnFamily;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Checks a finished full backup against its manifest, without a cluster.
public final class BackupVerifier {
  private static final int PROBLEMS_MAX = 100;

  private final ExternalStorage storage;
  private final FullManifest manifest;

  /// Throws [StorageException] unless `storage` has a readable manifest.
  public BackupVerifier(ExternalStorage storage) {
    var found = JsonFile.read(storage, FullManifest.NAME, FullManifest.class);
    if (found == null) {
      throw new StorageException(
          storage.read(ProgressFile.NAME) == null
              ? storage.location() + " holds no full backup: " + FullManifest.NAME + " is missing"
              : "the backup in "
                  + storage.location()
                  + " is unfinished; run cairn backup full again to resume it");
    }
    this.storage = storage;
    this.manifest = found;
  }

  public FullManifest manifest() {
    return manifest;
  }

  /// False for a backup of release 0.2, and for one that has lost that file. The manifest does not
  /// tell which.
  public boolean hasDefinitions() {
    return storage.read(DefinitionsFile.NAME) != null;
  }

  /// Reads every file and returns the first hundred problems; none if the backup is intact.
  ///
  /// @param onFile called after each file
  public List<String> verify(Consumer<FileRef> onFile) {
    var problems = new ArrayList<String>();
    checkCoverage(problems);
    try {
      var _ = JsonFile.read(storage, DefinitionsFile.NAME, DefinitionsFile.class);
    } catch (StorageUnavailableException e) {
      throw e;
    } catch (StorageException e) {
      problems.add(String.valueOf(e.getMessage()));
    }
    for (var segment : manifest.segments()) {
      var check = new SegmentCheck(segment);
      int before = problems.size();
      for (var file : segment.files()) {
        if (problems.size() >= PROBLEMS_MAX) {
          return problems;
        }
        try {
          check.read(file);
        } catch (StorageUnavailableException e) {
          throw e;
        } catch (StorageException e) {
          problems.add(String.valueOf(e.getMessage()));
        }
        onFile.accept(file);
      }
      if (problems.size() == before
          && before < PROBLEMS_MAX
          && check.rawPairs != segment.rawPairs()) {
        problems.add(
            "segment %s has %s raw pairs, but the manifest lists %s"
                .formatted(segment.range(), check.rawPairs, segment.rawPairs()));
      }
    }
    return problems;
  }

  private void checkCoverage(List<String> problems) {
    var coverage = new Coverage();
    for (var segment : manifest.segments()) {
      if (!coverage.add(segment) && problems.size() < PROBLEMS_MAX) {
        problems.add("segment " + segment.range() + " is empty or overlaps another");
      }
    }
    if (problems.isEmpty() && !coverage.segments().equals(manifest.segments())) {
      problems.add("the segments are not in key order");
    }
    coverage.gaps().stream()
        .limit(PROBLEMS_MAX - problems.size())
        .forEach(gap -> problems.add("no segment covers " + gap));
  }

  /// Checks the files of one segment, in their order.
  private final class SegmentCheck {
    private final Segment segment;

    /// The last key of each kind. Transactional keys are listed under `raft`, which has no pairs.
    private final Map<ColumnFamily, Key> lastKeys = new HashMap<>();

    private long rawPairs;

    SegmentCheck(Segment segment) {
      this.segment = segment;
    }

    void read(FileRef file) {
      long records = 0;
      long bytes = 0;
      for (var batch : RecordFile.read(storage, file)) {
        for (var record : batch.records()) {
          var problem =
              batch.position().equals(segment.position())
                  ? check(record)
                  : "records of another snapshot";
          if (problem != null) {
            throw new StorageException("backup file " + file.name() + " has " + problem);
          }
          records++;
          bytes += record.size();
        }
      }
      if (records != file.records() || bytes != file.dataBytes()) {
        throw new StorageException(
            "backup file %s has %s records of %s bytes, but the manifest lists %s of %s bytes"
                .formatted(file.name(), records, bytes, file.records(), file.dataBytes()));
      }
    }

    private @Nullable String check(BackupRecord record) {
      if (record instanceof BackupRecord.Version version && version.value() != null) {
        return Timestamps.isAfter(version.commitTs(), manifest.backupTs())
            ? "a version of key " + version.key() + " that is newer than the backup"
            : checkKey(ColumnFamily.RAFT, version.key());
      }
      if (record instanceof BackupRecord.Raw raw && raw.value() != null) {
        rawPairs++;
        return checkKey(raw.family(), raw.key());
      }
      return "a deletion, which no full backup contains";
    }

    private @Nullable String checkKey(ColumnFamily kind, Key key) {
      if (!segment.range().contains(key)) {
        return "key " + key + " outside its segment " + segment.range();
      }
      var last = lastKeys.put(kind, key);
      return last == null || last.compareTo(key) < 0
          ? null
          : "key " + key + " twice or out of order";
    }
  }
}
