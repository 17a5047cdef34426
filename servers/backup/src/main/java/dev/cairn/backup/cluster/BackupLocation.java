package dev.cairn.backup.cluster;

import com.google.common.hash.Hashing;
import dev.cairn.backup.format.DefinitionsFile;
import dev.cairn.backup.format.FullManifest;
import dev.cairn.backup.format.FullManifest.Keyspace;
import dev.cairn.backup.format.FullManifest.Segment;
import dev.cairn.backup.format.JsonFile;
import dev.cairn.backup.format.ManifestPart;
import dev.cairn.backup.full.ManifestBuilder;
import dev.cairn.backup.full.ProgressFile;
import dev.cairn.backup.history.HistoryFile;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.NameSet;
import dev.cairn.backup.storage.StorageException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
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
  private static final String LOG_BACKUP = "log/";

  /// Holds an empty file whose name has a digest of the server-side encryption, if there is any. It
  /// has the name of a data file of no store, so the end of the backup deletes it.
  private static final String SSE_DIRECTORY = FullManifest.DATA_DIRECTORY + "0/";

  private final ExternalStorage storage;
  private List<Segment> savedSegments = List.of();

  private enum FileKind {
    MANIFEST,
    PROGRESS,
    CONTENT,
    LOG,
    FOREIGN
  }

  BackupLocation(ExternalStorage storage) {
    this.storage = storage;
  }

  /// Returns the unfinished backup, or null if the location is unused. Throws [StorageException] if
  /// it holds a finished backup or foreign files.
  @Nullable ProgressFile inspect() {
    var examples = new EnumMap<FileKind, String>(FileKind.class);
    storage.forEachName("", name -> examples.putIfAbsent(kindOf(name), name));
    if (examples.containsKey(FileKind.MANIFEST)) {
      throw new StorageException(
          storage.location() + " already holds a finished backup; use another location");
    }
    var foreign = examples.get(FileKind.FOREIGN);
    if (foreign == null && !examples.containsKey(FileKind.PROGRESS)) {
      foreign = examples.get(FileKind.CONTENT);
    }
    if (foreign != null) {
      throw new StorageException(
          storage.location() + " is not empty: it holds " + foreign + "; use an empty location");
    }
    return ProgressFile.read(storage);
  }

  private static FileKind kindOf(String name) {
    if (FullManifest.isDataFile(name) || ManifestPart.isName(name)) {
      return FileKind.CONTENT;
    }
    return switch (name) {
      case FullManifest.NAME -> FileKind.MANIFEST;
      case ProgressFile.NAME -> FileKind.PROGRESS;
      case DefinitionsFile.NAME, HistoryFile.OF_FULL -> FileKind.CONTENT;
      default -> name.startsWith(LOG_BACKUP) ? FileKind.LOG : FileKind.FOREIGN;
    };
  }

  /// Continues `earlier` with the segments whose files all exist. If there are none, the backup
  /// starts again at the timestamp `run`.
  ManifestBuilder resume(ProgressFile earlier, long run) {
    var present = NameSet.list(storage, FullManifest.DATA_DIRECTORY);
    var kept =
        ManifestBuilder.resume(
            storage,
            earlier,
            run,
            segment -> segment.files().stream().allMatch(file -> present.contains(file.name())));
    return kept.isEmpty() ? new ManifestBuilder(earlier.clusterId(), run, run) : kept;
  }

  /// Whether the unfinished backup has this server-side encryption. Another key file fails a read,
  /// but S3 decrypts with any setting.
  boolean hasServerSideEncryption(String sse) {
    return storage.list(SSE_DIRECTORY).equals(sseFiles(sse));
  }

  /// Call it before the first data file.
  void recordServerSideEncryption(String sse) {
    storage.list(SSE_DIRECTORY).forEach(storage::delete);
    sseFiles(sse).forEach(name -> storage.write(name, new byte[0]));
  }

  private static List<String> sseFiles(String sse) {
    long digest = Hashing.sha256().hashString(sse, StandardCharsets.UTF_8).asLong();
    return sse.isEmpty() ? List.of() : List.of(SSE_DIRECTORY + "0-%016x-0".formatted(digest));
  }

  /// Makes `start`'s run the owner. A command that still runs here fails at its next write.
  void claim(ProgressFile start) {
    write(start, () -> checkNoManifestBut(null));
  }

  private void write(ProgressFile progress, Runnable check) {
    storage.writeChecked(ProgressFile.NAME, JsonFile.encode(progress), check);
    savedSegments = progress.segments();
  }

  private void checkNoManifestBut(byte @Nullable [] own) {
    byte[] found = storage.read(FullManifest.NAME);
    if (found != null && !Arrays.equals(found, own)) {
      throw new StorageException(
          "another backup command has finished the backup in " + storage.location());
    }
  }

  /// See [HistoryFile#claimFullBackup].
  void claimHistory(Function<ClaimRequest, ClaimResponse> pd, boolean hasData) {
    HistoryFile.claimFullBackup(storage, pd, hasData);
  }

  void saveDefinitions(DefinitionsFile definitions) {
    JsonFile.write(storage, DefinitionsFile.NAME, definitions);
  }

  /// Returns whether there was anything new to save.
  boolean save(ManifestBuilder manifest) {
    boolean hasNewParts = writeFullParts(manifest);
    var reached = manifest.progress();
    boolean isNew = hasNewParts || !reached.segments().equals(savedSegments);
    if (isNew) {
      write(reached, () -> checkOwner(reached.run()));
    }
    return isNew;
  }

  private boolean writeFullParts(ManifestBuilder manifest) {
    return manifest.writeFullParts(storage, () -> checkOwner(manifest.progress().run()));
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
  FullManifest finish(ManifestBuilder builder, long finishedTs, List<Keyspace> keyspaces) {
    writeFullParts(builder);
    long run = builder.progress().run();
    var manifest = builder.build(finishedTs, keyspaces);
    var unlisted = NameSet.list(storage, FullManifest.DATA_DIRECTORY);
    manifest.forEachSegment(
        storage,
        segment -> {
          for (var file : segment.files()) {
            if (!unlisted.remove(file.name())) {
              throw new StorageException(
                  "a store wrote %s, but it is not in %s; all stores and the backup command must share the storage"
                      .formatted(file.name(), storage.location()));
            }
          }
        });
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
      unlisted.forEach(name -> {
        if (FullManifest.isDataFile(name)) {
          storage.delete(name);
        }
      });
      deleteUnlistedParts(manifest);
    } catch (StorageException e) {
      log.atWarn()
          .addKeyValue("reason", e.getMessage())
          .log("the backup is finished, but unused files remain");
    }
    return manifest;
  }

  private void deleteUnlistedParts(FullManifest manifest) {
    var unlisted = new TreeSet<>(storage.list(ManifestPart.DIRECTORY));
    manifest.parts().forEach(part -> unlisted.remove(part.name()));
    unlisted.stream().filter(ManifestPart::isName).forEach(storage::delete);
  }
}
