package dev.cairn.backup.full;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.backup.format.DefinitionsFile;
import dev.cairn.backup.format.FileRef;
import dev.cairn.backup.format.FullManifest;
import dev.cairn.backup.format.FullManifest.Segment;
import dev.cairn.backup.format.JsonFile;
import dev.cairn.backup.format.ManifestPart;
import dev.cairn.backup.format.RecordFile;
import dev.cairn.backup.history.HistoryFile;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.NewerFormatException;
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
    var intactParts = checkCoverage(problems);
    attempt(
        problems,
        () -> {
          var _ = JsonFile.read(storage, HistoryFile.OF_FULL, HistoryFile.class);
        });
    attempt(
        problems,
        () -> {
          if (JsonFile.read(storage, DefinitionsFile.NAME, DefinitionsFile.class) == null
              && HistoryFile.impliesDefinitions(storage)) {
            problems.add(DefinitionsFile.NAME + " in " + storage.location() + " is missing");
          }
        });
    Consumer<Segment> check = segment -> checkFiles(segment, problems, onFile);
    for (var part : intactParts) {
      attempt(problems, () -> part.read(storage).forEach(check));
    }
    manifest.segments().forEach(check);
    return problems;
  }

  /// Notes the damage that `check` finds. Does nothing once there are enough problems.
  private static void attempt(List<String> problems, Runnable check) {
    try {
      if (problems.size() < PROBLEMS_MAX) {
        check.run();
      }
    } catch (StorageUnavailableException | NewerFormatException e) {
      throw e;
    } catch (StorageException e) {
      problems.add(String.valueOf(e.getMessage()));
    }
  }

  private void checkFiles(Segment segment, List<String> problems, Consumer<FileRef> onFile) {
    var check = new SegmentCheck(segment);
    int before = problems.size();
    for (var file : segment.files()) {
      if (problems.size() >= PROBLEMS_MAX) {
        return;
      }
      attempt(problems, () -> check.read(file));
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

  /// Returns the parts of the manifest that can be read.
  private List<ManifestPart.Ref> checkCoverage(List<String> problems) {
    var coverage = new Coverage();
    Consumer<Segment> add =
        segment -> {
          if (!coverage.add(segment) && problems.size() < PROBLEMS_MAX) {
            problems.add("segment " + segment.range() + " is empty or overlaps another");
          }
        };
    var intactParts = new ArrayList<ManifestPart.Ref>();
    for (var part : manifest.parts()) {
      attempt(
          problems,
          () -> {
            part.read(storage).forEach(add);
            intactParts.add(part);
          });
    }
    manifest.segments().forEach(add);
    var starts = manifest.segments().stream().map(segment -> segment.range().start()).toList();
    if (problems.isEmpty() && !starts.equals(starts.stream().sorted().toList())) {
      problems.add("the segments are not in key order");
    }
    // The gaps that a lost part leaves would crowd out all other problems.
    if (intactParts.size() == manifest.parts().size()) {
      coverage.gaps().stream()
          .limit(PROBLEMS_MAX - problems.size())
          .forEach(gap -> problems.add("no segment covers " + gap));
    }
    return intactParts;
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
