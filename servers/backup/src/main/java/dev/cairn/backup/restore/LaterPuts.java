package dev.cairn.backup.restore;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.backup.format.FileRef;
import dev.cairn.backup.format.FlushManifest;
import dev.cairn.backup.format.FullManifest;
import dev.cairn.backup.format.LogDataFile;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.Engine;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// The last value that a log has for each key that was put after `fromTs` and up to `toTs`, whether
/// or not it was then deleted.
///
/// @param full the backup that the log continues, from `fromTs` or before
public record LaterPuts(
    FullManifest full, LogBackupIndex index, KeyFilter filter, long fromTs, long toTs) {
  /// Passes the values to `sink`, and returns why some may be missing.
  ///
  /// @param scratch must be empty
  /// @param forEach fetches files, as in [LogBackupIndex#read(ExternalStorage, BiConsumer)]
  public Optional<String> read(
      ExternalStorage log,
      Engine scratch,
      BiConsumer<List<FileRef>, Consumer<FileRef>> forEach,
      Consumer<List<BackupRecord>> sink) {
    var losses = new LinkedHashSet<>(gaps());
    var winners = new WinnerTable(scratch);
    new LogFileReader(log, forEach)
        .read(
            files(),
            (record, position, stamp) -> {
              var version = record instanceof BackupRecord.Version one ? one : null;
              if (!filter.selects(full.rawFormat(), record)
                  || !isInPeriod(version == null ? stamp : version.commitTs())) {
                return;
              }
              if (WinnerTable.valueOf(record) != null) {
                winners.offer(record, position);
              } else if (version != null && version.lost()) {
                losses.add("the log lacks the values of damaged keys");
              }
            },
            (_, problem) -> losses.add(String.valueOf(problem.getMessage())));
    winners.flush();
    var chunker = new Chunker(sink);
    winners.scan(KeyRange.ALL, chunker);
    chunker.flush();
    return losses.stream().findFirst();
  }

  private List<FileRef> files() {
    return index.flushes().stream()
        .filter(flush -> Timestamps.isAfter(flush.maxTs(), fromTs))
        .flatMap(flush -> flush.files().stream())
        .filter(file -> !LogDataFile.isAfter(file, toTs))
        .distinct()
        .toList();
  }

  /// The image after a gap of raw data has every key but those that were also deleted in the gap.
  private List<String> gaps() {
    long endTs = RestoreWindow.of(full, index).to();
    if (Timestamps.isBefore(endTs, toTs)) {
      return List.of("the log is complete only up to " + RestoreWindow.describe(endTs));
    }
    return index.flushes().stream()
        .flatMap(flush -> flush.images().stream())
        .filter(image -> filter.hasRawKeys() && filter.overlaps(full.rawFormat(), image.range()))
        .map(FlushManifest.Image::stamp)
        .filter(this::isInPeriod)
        .map(stamp -> "the log has a gap of raw data before " + RestoreWindow.describe(stamp))
        .toList();
  }

  private boolean isInPeriod(long ts) {
    return Timestamps.isAfter(ts, fromTs) && !Timestamps.isAfter(ts, toTs);
  }
}
