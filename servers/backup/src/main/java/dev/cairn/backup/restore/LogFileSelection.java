package dev.cairn.backup.restore;

import dev.cairn.backup.format.FileRef;
import dev.cairn.backup.format.FullManifest;
import dev.cairn.backup.format.LogDataFile;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.backup.storage.UnusableDataException;
import dev.cairn.base.error.Invariant;
import dev.cairn.base.tso.Timestamps;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The data files that a restore to one timestamp reads, and what the loss of each means. Not
/// thread-safe.
///
/// The flushes after the one whose checkpoint reaches that timestamp can still matter: they may
/// have imports with an earlier commit ts, and the last changes of a former leader.
final class LogFileSelection {
  /// The effect of a file's loss on the restore.
  private enum Loss {
    HARMLESS,
    MAY_BE_INCOMPLETE,
    FATAL
  }

  private record Use(Loss loss, long flushTs) {}

  private final LogBackupIndex index;
  private final FullManifest full;
  private final RestoreSource.Point point;
  private final Map<FileRef, Use> uses = new LinkedHashMap<>();
  private @Nullable String possibleLoss;

  LogFileSelection(
      FullManifest full, LogBackupIndex index, RestoreSource.Point point, RawGaps gaps) {
    this.index = index;
    this.full = full;
    this.point = point;
    long completingTs = index.flushThatReaches(Timestamps.max(point.ts(), full.finishedTs()));
    for (var flush : index.flushes()) {
      if (Timestamps.isAfter(flush.maxTs(), full.backupTs())) {
        boolean endsGap = flush.images().stream().anyMatch(gaps.images()::contains);
        for (var file : flush.files()) {
          var loss =
              Timestamps.isAfter(flush.flushTs(), completingTs)
                  ? ofLaterFile(file)
                  : ofFile(file, endsGap);
          if (loss != Loss.HARMLESS || mayPrecedeBackup(file)) {
            uses.putIfAbsent(file, new Use(loss, flush.flushTs()));
          }
        }
      }
    }
  }

  private Loss ofFile(FileRef file, boolean endsGap) {
    if (!LogDataFile.isAfter(file, point.ts())
        || mayPrecedeBackup(file)
        || (endsGap && point.isLatest())) {
      return Loss.FATAL;
    }
    return endsGap ? Loss.MAY_BE_INCOMPLETE : Loss.HARMLESS;
  }

  private Loss ofLaterFile(FileRef file) {
    return LogDataFile.isAfter(file, point.ts()) ? Loss.HARMLESS : Loss.MAY_BE_INCOMPLETE;
  }

  /// A deletion that the full backup already reflects counts whatever its stamp; see [FoldRules].
  private boolean mayPrecedeBackup(FileRef file) {
    return file.hasRangeDeletions() || Timestamps.isBefore(point.ts(), full.finishedTs());
  }

  Collection<FileRef> files() {
    return uses.keySet();
  }

  /// Throws [StorageException] if the restore cannot do without this missing or damaged file.
  void onUnusable(FileRef file, StorageException problem) {
    var use = Invariant.present(uses.get(file), "use of a selected file");
    switch (use.loss()) {
      case HARMLESS -> {}
      case MAY_BE_INCOMPLETE ->
          possibleLoss =
              problem.getMessage()
                  + "; it was written after the requested time, and matters only if it had imported or raw data from before";
      case FATAL ->
          throw new UnusableDataException(
              "%s; without it, the log is complete only up to %s, and for full backups from after %s"
                  .formatted(
                      problem.getMessage(),
                      RestoreWindow.describe(index.checkpointBefore(use.flushTs())),
                      RestoreWindow.describe(use.flushTs())),
              problem);
    }
  }

  Optional<String> possibleLoss() {
    return Optional.ofNullable(possibleLoss);
  }
}
