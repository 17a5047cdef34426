package dev.cairn.backup.restore;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.RawFormat;
import java.util.List;
import java.util.function.Consumer;

/// What a restore loads: the live data of a backup of any format, in parts that can be restored in
/// parallel.
///
/// Thread-safe. Calls block, and throw `StorageException` if a file is missing or invalid.
public sealed interface BackupSource permits RestoreSource, BrSource, FilteredSource {
  /// A range to restore. Its bounds were Region bounds or follow `RegionBounds`.
  ///
  /// @param dataBytes about the bytes of its keys and values; exact for Cairn's full backups
  record Part(KeyRange range, long dataBytes) {}

  /// Where the data comes from.
  ///
  /// @param backupTs 0 if the backup has no timestamp
  /// @param newestTs the target's timestamps must pass it
  /// @param digest tells apart the backups of a cluster that `backupTs` does not; otherwise 0
  record Origin(long clusterId, long backupTs, long newestTs, long digest) {}

  Origin origin();

  /// The format that the target must have.
  RawFormat rawFormat();

  /// What to do if the target has another format.
  default String formatAdvice() {
    return "its storage.api-version and storage.enable-ttl must match those of the cluster that was backed up";
  }

  /// The timestamp of the state, or 0 if it has none. No version in it is later.
  long timestamp();

  /// The disjoint ranges of stored keys that were backed up. A restore changes no other keys.
  default List<KeyRange> extent() {
    return List.of(KeyRange.ALL);
  }

  /// Whether it stands for all transactional keys of a cluster.
  default boolean coversTransactions() {
    return true;
  }

  RestoredDefinitions definitions();

  /// How the data may differ from the state at the [#timestamp].
  List<String> warnings();

  /// Throws if a file that is still to be read is missing. Returns false if that is unknown,
  /// because the storage cannot be listed.
  boolean checkFilesExist();

  /// Disjoint parts in key order that have all data.
  List<Part> parts();

  /// Passes the live versions and raw pairs of one of the [#parts] to `sink`, in bounded chunks
  /// that it may keep. Each key occurs once, in no particular order. Expired raw pairs are
  /// included.
  void read(Part part, Consumer<List<BackupRecord>> sink);
}
