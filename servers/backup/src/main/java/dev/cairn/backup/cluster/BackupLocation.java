package dev.cairn.backup.cluster;

import dev.cairn.backup.format.DefinitionsFile;
import dev.cairn.backup.format.FullManifest;
import dev.cairn.backup.format.FullManifest.Segment;
import dev.cairn.backup.format.JsonFile;
import dev.cairn.backup.full.ProgressFile;
import dev.cairn.backup.history.HistoryFile;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.StorageException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import kvproto.cairnpb.ClaimRequest;
import kvproto.cairnpb.ClaimResponse;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The storage location of a full backup, as the command that writes it sees it.
final class BackupLocation {
  private static final Logger log = LoggerFactory.getLogger(BackupLocation.class);
  private static final String DATA = "data/";
  private static final String LOG_BACKUP = "log/";

  private final ExternalStorage storage;
  private int savedSegments;

  BackupLocation(ExternalStorage storage) {
    this.storage = storage;
  }

  /// Returns the unfinished backup, or null if the location is unused. Throws [StorageException] if
  /// it holds a finished backup or foreign files.
  @Nullable ProgressFile inspect() {
    var names = storage.list("");
    if (names.contains(FullManifest.NAME)) {
      throw new StorageException(
          storage.location() + " already holds a finished backup; use another location");
    }
    boolean unfinished = names.contains(ProgressFile.NAME);
    for (var name : names) {
      boolean own =
          unfinished
              && (name.equals(ProgressFile.NAME)
                  || name.equals(DefinitionsFile.NAME)
                  || name.equals(HistoryFile.OF_FULL)
                  || FullManifest.isDataFile(name));
      if (!own && !name.startsWith(LOG_BACKUP)) {
        throw new StorageException(
            storage.location() + " is not empty: it holds " + name + "; use an empty location");
      }
    }
    return ProgressFile.read(storage);
  }

  /// The segments whose files all exist.
  List<Segment> intactSegments(List<Segment> segments) {
    var present = new HashSet<>(storage.list(DATA));
    return segments.stream()
        .filter(segment -> segment.files().stream().allMatch(file -> present.contains(file.name())))
        .toList();
  }

  /// Makes `start`'s run the owner. A command that still runs here fails at its next write.
  void claim(ProgressFile start) {
    write(start, () -> checkNoManifestBut(null));
  }

  private void write(ProgressFile progress, Runnable check) {
    storage.writeChecked(ProgressFile.NAME, JsonFile.encode(progress), check);
    savedSegments = progress.segments().size();
  }

  private void checkNoManifestBut(byte @Nullable [] own) {
    byte[] found = storage.read(FullManifest.NAME);
    if (found != null && !Arrays.equals(found, own)) {
      throw new StorageException(
          "another backup command has finished the backup in " + storage.location());
    }
  }

  /// See [HistoryFile#claimFullBackup].
  void claimHistory(Function<ClaimRequest, Optional<ClaimResponse>> pd, boolean hasData) {
    HistoryFile.claimFullBackup(storage, pd, hasData);
  }

  void saveDefinitions(DefinitionsFile definitions) {
    JsonFile.write(storage, DefinitionsFile.NAME, definitions);
  }

  /// Returns whether there was anything new to save.
  boolean save(ProgressFile reached) {
    boolean isNew = reached.segments().size() != savedSegments;
    if (isNew) {
      write(reached, () -> checkOwner(reached.run()));
    }
    return isNew;
  }

  private void checkOwner(long run) {
    var found = ProgressFile.read(storage);
    if (found == null || found.run() != run) {
      throw new StorageException(
          "another backup command has taken over "
              + storage.location()
              + ", or its "
              + ProgressFile.NAME
              + " was deleted");
    }
  }

  /// Writes the manifest, then deletes the progress file and the files of abandoned attempts.
  void finish(long run, FullManifest manifest) {
    var unlisted = new TreeSet<>(storage.list(DATA));
    for (var segment : manifest.segments()) {
      for (var file : segment.files()) {
        if (!unlisted.remove(file.name())) {
          throw new StorageException(
              "a store wrote %s, but it is not in %s; all stores and the backup command must share the storage"
                  .formatted(file.name(), storage.location()));
        }
      }
    }
    byte[] file = JsonFile.encode(manifest);
    storage.writeChecked(
        FullManifest.NAME,
        file,
        () -> {
          checkOwner(run);
          checkNoManifestBut(file);
        });
    try {
      storage.delete(ProgressFile.NAME);
      unlisted.stream().filter(FullManifest::isDataFile).forEach(storage::delete);
    } catch (StorageException e) {
      log.atWarn()
          .addKeyValue("reason", e.getMessage())
          .log("the backup is finished, but unused files remain");
    }
  }
}
