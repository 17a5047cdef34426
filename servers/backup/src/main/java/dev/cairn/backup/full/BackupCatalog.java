package dev.cairn.backup.full;

import dev.cairn.backup.format.BackupTotals;
import dev.cairn.backup.format.FullManifest;
import dev.cairn.backup.format.JsonFile;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.NameSet;
import dev.cairn.backup.storage.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/// Finds the full backups in a storage location and up to two directories below it.
public final class BackupCatalog {
  private static final int DEPTH_MAX = 2;

  /// The state of a backup.
  public enum State {
    COMPLETE,
    /// It is finished, but lacks keys that the cluster could not read.
    INCOMPLETE,
    UNFINISHED,
    /// The manifest lists a file that is missing.
    DAMAGED,
    /// The manifest is damaged, lacks a part, or needs another key.
    UNREADABLE
  }

  /// One backup. The numbers are 0 if it is unreadable.
  ///
  /// @param path its directory, relative to the location; empty for the location itself
  /// @param earliestPoint see [FullManifest#earliestPoint]; 0 unless the backup can be restored
  /// @param error why it is incomplete, damaged or unreadable, otherwise empty
  public record Entry(
      String path,
      State state,
      long clusterId,
      long backupTs,
      long earliestPoint,
      BackupTotals totals,
      String error) {}

  private BackupCatalog() {}

  /// Returns the backups by path.
  ///
  /// @param opener opens the storage at a relative path
  public static List<Entry> list(Function<String, ExternalStorage> opener) {
    return pathsWith(opener, Set.of(FullManifest.NAME, ProgressFile.NAME)).stream()
        .map(path -> describe(path, opener))
        .toList();
  }

  /// The directories within the depth limit that hold one of `files`, in order.
  public static Set<String> pathsWith(Function<String, ExternalStorage> opener, Set<String> files) {
    var paths = new TreeSet<String>();
    try (var root = opener.apply("")) {
      root.forEachName(
          "",
          name -> {
            int slash = name.lastIndexOf('/');
            if (files.contains(name.substring(slash + 1))
                && name.chars().filter(c -> c == '/').count() <= DEPTH_MAX) {
              paths.add(name.substring(0, Math.max(0, slash)));
            }
          });
    }
    return paths;
  }

  /// Returns the backup at `path`, which `opener` opens.
  public static Entry describe(String path, Function<String, ExternalStorage> opener) {
    try (var storage = opener.apply(path)) {
      var manifest = JsonFile.read(storage, FullManifest.NAME, FullManifest.class);
      if (manifest != null) {
        var missing = firstMissingFile(storage, manifest);
        var lack = manifest.incompleteness().map(text -> storage.location() + ": " + text);
        var ifIntact = lack.isEmpty() ? State.COMPLETE : State.INCOMPLETE;
        return new Entry(
            path,
            missing.isEmpty() ? ifIntact : State.DAMAGED,
            manifest.clusterId(),
            manifest.backupTs(),
            missing.isEmpty() ? manifest.earliestPoint() : 0,
            manifest.totals(),
            missing
                .map(name -> name + " in " + storage.location() + " is missing")
                .or(() -> lack)
                .orElse(""));
      }
      var progress = ProgressFile.read(storage);
      return progress == null
          ? unreadable(path, FullManifest.NAME + " in " + storage.location() + " is missing")
          : new Entry(
              path,
              State.UNFINISHED,
              progress.clusterId(),
              progress.backupTs(),
              0,
              ManifestBuilder.resume(storage, progress, progress.run(), _ -> true).totals(),
              "");
    } catch (StorageException e) {
      return unreadable(path, String.valueOf(e.getMessage()));
    }
  }

  private static Optional<String> firstMissingFile(ExternalStorage storage, FullManifest manifest) {
    var listed = NameSet.list(storage, FullManifest.DATA_DIRECTORY);
    var missing = new ArrayList<String>();
    manifest.forEachSegment(
        storage,
        segment -> {
          for (var file : segment.files()) {
            if (missing.isEmpty() && !listed.contains(file.name())) {
              missing.add(file.name());
            }
          }
        });
    return missing.stream().findFirst();
  }

  private static Entry unreadable(String path, String error) {
    return new Entry(path, State.UNREADABLE, 0, 0, 0, BackupTotals.of(List.of()), error);
  }
}
