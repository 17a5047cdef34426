package dev.cairn.backup.restore;

import com.google.common.collect.Streams;
import dev.cairn.backup.format.FileRef;
import dev.cairn.backup.format.LogEvents;
import dev.cairn.backup.format.LogInventory;
import dev.cairn.backup.history.HistoryFile;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.base.tso.Timestamps;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// What a log backup lacks, apart from damage in its data files.
///
/// @param window that of a full backup from the log's first time, according to the manifests
/// @param missingFiles the data files, files of definitions and inventories that are lost
/// @param damagedFiles the manifests, inventories and files of definitions that are damaged
/// @param warnings about losses that would not show
public record LogInspection(
    RestoreWindow window,
    List<String> missingFiles,
    List<String> damagedFiles,
    List<String> warnings) {
  /// Inspects `log`, whose `index` the caller has just read.
  public static LogInspection of(ExternalStorage log, LogBackupIndex index) {
    var listed = Set.copyOf(log.list(LogBackupIndex.DATA_DIRECTORY));
    var data =
        index.flushes().stream()
            .flatMap(flush -> flush.files().stream())
            .map(FileRef::name)
            .filter(name -> !listed.contains(name));
    var definitions =
        index.lostDefinitions(LogEvents.DEFINITIONS.list(log)).stream()
            .map(lost -> LogEvents.DEFINITIONS.name(lost.ts()));
    var inventory =
        index.lastFlushWithLostInventory().stream()
            .filter(_ -> index.damagedFiles().isEmpty())
            .map(flush -> LogInventory.DIRECTORY + flush.store() + "/*");
    var history = Stream.of(HistoryFile.OF_LOG).filter(name -> HistoryFile.isDamaged(log, name));
    var window = RestoreWindow.of(index);
    return new LogInspection(
        window,
        Streams.concat(data, definitions, inventory).distinct().toList(),
        Streams.concat(
                index.damagedFiles().stream(),
                history,
                damagedDefinitions(log, index).map(LogEvents.DEFINITIONS::name))
            .toList(),
        index.undetectableLoss(window.from(), window.to()).stream().toList());
  }

  private static Stream<Long> damagedDefinitions(ExternalStorage log, LogBackupIndex index) {
    return LogEvents.DEFINITIONS.list(log).tailSet(index.header().truncatedTs(), false).stream()
        .filter(ts -> LogEvents.DEFINITIONS.readIfIntact(log, ts).isEmpty());
  }

  /// A timestamp that is at least that of every change in the lost manifests, definitions and data
  /// files of `log`; 0 if none is known to be lost. `index` may be a summary.
  public static long lastLoss(ExternalStorage log, LogBackupIndex index) {
    var listed = Set.copyOf(log.list(LogBackupIndex.DATA_DIRECTORY));
    var incomplete =
        index.flushes().stream()
            .filter(flush -> !flush.files().stream().map(FileRef::name).allMatch(listed::contains))
            .map(flush -> Timestamps.max(flush.maxTs(), flush.flushTs()));
    var definitions =
        index.lostDefinitions(LogEvents.DEFINITIONS.list(log)).stream()
            .map(LogInventory.Definitions::ts);
    return Streams.concat(
            incomplete,
            definitions,
            damagedDefinitions(log, index),
            index.gaps().stream().map(LogBackupIndex.Gap::maxTs))
        .reduce(index.lastUnsupportedScanStart(log), Timestamps::max);
  }

  /// Whether nothing is known to be lost.
  public boolean isIntact() {
    return window.lostManifest().isEmpty()
        && window.breakCause().isEmpty()
        && missingFiles.isEmpty()
        && damagedFiles.isEmpty();
  }
}
