package dev.cairn.backup.full;

import dev.cairn.backup.format.FullManifest.Segment;
import dev.cairn.backup.format.JsonFile;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.engine.replicated.RawFormat;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The state of an unfinished full backup, from which it resumes. It is written before any data and
/// deleted after the manifest.
///
/// @param run identifies the command that owns the location now
/// @param rawFormat meaningless while there are no segments
/// @param segments those that are in no manifest part. The parts are not named here, because stores
///   of earlier releases read this file and reject unknown fields.
public record ProgressFile(
    long clusterId, long run, long backupTs, RawFormat rawFormat, List<Segment> segments) {
  /// The name of the file in its storage.
  public static final String NAME = "backup.progress";

  /// Returns null if there is none.
  public static @Nullable ProgressFile read(ExternalStorage storage) {
    return JsonFile.read(storage, NAME, ProgressFile.class);
  }

  /// Opens a storage for a store, and checks that it is the one that `run` has prepared, with the
  /// same key. Throws [StorageException] otherwise.
  public static ExternalStorage openShared(Supplier<ExternalStorage> opener, long run) {
    var storage = opener.get();
    try {
      var found = read(storage);
      if (found == null) {
        throw new StorageException(
            "cannot see "
                + NAME
                + " in "
                + storage.location()
                + "; all stores and the backup command must share the storage, such as an NFS mount or S3");
      }
      if (found.run != run) {
        throw new StorageException(
            NAME
                + " in "
                + storage.location()
                + " is from another backup command; either one is running, or not all stores share the storage");
      }
      return storage;
    } catch (StorageException e) {
      storage.close();
      throw e;
    }
  }
}
