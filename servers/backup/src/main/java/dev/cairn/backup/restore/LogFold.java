package dev.cairn.backup.restore;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.backup.format.DamagedKeys;
import dev.cairn.backup.format.FileRef;
import dev.cairn.backup.format.Position;
import dev.cairn.backup.history.HistoryFile;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.Engine;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/// A full backup with a log backup folded over it. Thread-safe once built.
///
/// The log's winners are in a [WinnerTable]. Most segments stay in external storage and are merged
/// with the table when they are read. A segment is *absorbed* into the table instead if it becomes
/// several parts, each of which would have to read all its files, or if the log has an imported
/// version that may be older than the segment's.
final class LogFold {
  private final FullBackupReader full;
  private final KeyFilter filter;
  private final FoldRules rules;
  private final WinnerTable winners;
  private final List<BackupSource.Part> parts = new ArrayList<>();

  /// The start keys of the segments that are absorbed.
  private final Set<Key> absorbed = new HashSet<>();

  /// The start keys of the segments for which the log has records that count.
  private final Set<Key> changed = new HashSet<>();

  private final List<String> warnings = new ArrayList<>();
  private final List<String> possibleLosses = new ArrayList<>();
  private final RawGaps rawGaps;
  private boolean hasLostVersions;

  private LogFold(
      FullBackupReader full, LogBackupIndex index, RestoreSource.Point point, Engine scratch) {
    this.full = full;
    this.filter = point.filter();
    this.rules = new FoldRules(full, point.ts());
    this.winners = new WinnerTable(scratch);
    this.rawGaps = new RawGaps(full, index, point.ts(), filter);
  }

  static LogFold of(
      FullBackupReader full,
      LogFileReader log,
      LogBackupIndex index,
      RestoreSource.Point point,
      Engine scratch,
      long partBytes) {
    var unknownHistory = HistoryFile.requireSame(full.storage(), log.log());
    long ts = point.ts();
    var manifest = full.manifest();
    // The latest state may have raw data and deletions from after its timestamp.
    var window =
        RestoreWindow.of(manifest, index)
            .startingAt(point.isLatest() ? manifest.backupTs() : manifest.earliestPoint());
    window.require(ts);
    var fold = new LogFold(full, index, point, scratch);
    unknownHistory.ifPresent(fold::notePossibleLoss);
    for (var flush : index.flushes()) {
      if (Timestamps.isAfter(flush.maxTs(), manifest.backupTs())) {
        flush.images().forEach(fold.rules::addImage);
      }
    }
    if (point.isLatest()) {
      fold.rawGaps.images().forEach(fold.rules::addLateImage);
    }
    var selection = new LogFileSelection(manifest, index, point, fold.rawGaps);
    log.read(
        selection.files().stream().filter(FileRef::hasRangeDeletions).toList(),
        fold.rules::addRangeDeletion,
        selection::onUnusable);
    var afterBackup = point.isLatest() ? window : window.startingAt(manifest.finishedTs());
    long lastTs = Timestamps.max(ts, manifest.finishedTs());
    for (var event : log.destroyedRanges(index, manifest.backupTs(), lastTs)) {
      if (Timestamps.isAfter(event.ts(), ts)) {
        afterBackup.require(ts);
      }
      fold.rules.addDestroyed(event);
    }
    log.read(
        selection.files(),
        (record, position, stamp) -> {
          if (fold.rules.isIrreversible(record, position, stamp)) {
            afterBackup.require(ts);
          }
          fold.add(record, position, stamp);
        },
        selection::onUnusable);
    selection.possibleLoss().ifPresent(fold::notePossibleLoss);
    fold.winners.flush();
    full.segments().all().stream()
        .filter(segment -> fold.filter.overlaps(manifest.rawFormat(), segment.range()))
        .forEach(segment -> fold.plan(segment, partBytes));
    fold.noteLostVersions();
    if (!point.isLatest()) {
      fold.rawGaps
          .describe()
          .ifPresent(fold.rawGaps.coverRawData() ? fold::notePossibleLoss : fold.warnings::add);
    }
    if (index.scansAcross(ts).findAny().isPresent()) {
      log.destroyedRanges(index, ts, Timestamps.MAX).stream()
          .flatMapToLong(destroyed -> index.scanAfterDestruction(destroyed, ts).stream())
          .min()
          .ifPresent(fold::noteDestroyedCommits);
    }
    boolean mayEndEarly = point.isLatest() && index.lastFlushWithLostInventory().isPresent();
    index
        .undetectableLoss(manifest.backupTs(), ts)
        .ifPresent(mayEndEarly ? fold::notePossibleLoss : fold.warnings::add);
    window.describeBreak().ifPresent(fold.warnings::add);
    return fold;
  }

  private static boolean isLost(BackupRecord record) {
    return record instanceof BackupRecord.Version version && version.lost();
  }

  /// A lost version matters only if nothing has replaced it. Its key is then not restored.
  private void noteLostVersions() {
    if (!hasLostVersions) {
      return;
    }
    var keys = new ArrayList<Key>();
    winners.scan(
        KeyRange.ALL,
        record -> {
          if (isLost(record) && keys.size() < DamagedKeys.NAMED_MAX) {
            keys.add(WinnerTable.keyOf(record));
          }
        });
    if (!keys.isEmpty()) {
      notePossibleLoss("the log lacks " + DamagedKeys.describe(keys));
    }
  }

  private void noteDestroyedCommits(long since) {
    notePossibleLoss(
        "a range that UnsafeDestroyRange removed soon afterwards is complete only up to %s, because its Region had to be scanned again; this matters only if it was written to until then"
            .formatted(RestoreWindow.describe(since)));
  }

  private void notePossibleLoss(String reason) {
    possibleLosses.add(reason);
    warnings.add(reason);
  }

  List<String> possibleLosses() {
    return List.copyOf(possibleLosses);
  }

  long rawGapsEndTs() {
    return rawGaps.endTs();
  }

  List<String> warnings() {
    return List.copyOf(warnings);
  }

  private void add(BackupRecord record, Position position, long stamp) {
    if (!filter.selects(full.manifest().rawFormat(), record)) {
      return;
    }
    rawGaps.observe(record);
    if (rules.counts(record, position, stamp)) {
      boolean isLost = isLost(record);
      hasLostVersions |= isLost;
      // An intact copy of the same version, from before the damage, outranks a lost one.
      winners.offer(record, isLost ? Position.ZERO : position);
      var segment = full.segmentOf(WinnerTable.keyOf(record)).range().start();
      changed.add(segment);
      if (record instanceof BackupRecord.Version version
          && (version.imported() || isLost)
          && !replacesBackup(version)) {
        absorbed.add(segment);
      }
    }
  }

  /// Whether a winner of the log is certainly newer than what the full backup has for its key.
  private boolean replacesBackup(BackupRecord winner) {
    return !(winner instanceof BackupRecord.Version version)
        || Timestamps.isAfter(version.commitTs(), full.manifest().backupTs());
  }

  private void plan(SegmentIndex.Entry segment, long partBytes) {
    var range = segment.range();
    long logBytes = liveBytes(range);
    long bytes = logBytes + segment.dataBytes();
    if (logBytes > partBytes / 2 && bytes > partBytes + partBytes / 2) {
      absorbed.add(range.start());
    }
    if (!absorbed.contains(range.start())) {
      parts.add(new BackupSource.Part(range, bytes));
      return;
    }
    full.read(
        segment,
        record -> {
          if (rules.survives(record, segment.position())) {
            winners.offer(record, segment.position());
          }
        });
    winners.flush();
    var splitter = new PartSplitter(partBytes);
    scanLive(range, splitter);
    splitter.split(range).forEach(part -> parts.add(new BackupSource.Part(part, liveBytes(part))));
  }

  private long liveBytes(KeyRange range) {
    var bytes = new LongAdder();
    scanLive(range, record -> bytes.add(record.size()));
    return bytes.sum();
  }

  private void scanLive(KeyRange range, Consumer<BackupRecord> sink) {
    winners.scan(
        range,
        record -> {
          if (WinnerTable.valueOf(record) != null) {
            sink.accept(record);
          }
        });
  }

  List<BackupSource.Part> parts() {
    return List.copyOf(parts);
  }

  /// Passes the live records in the range of a part to `sink`.
  void read(KeyRange part, Consumer<BackupRecord> sink) {
    var segment = full.segmentOf(part.start());
    if (absorbed.contains(segment.range().start())) {
      scanLive(part, sink);
      return;
    }
    boolean hasRivals = changed.contains(segment.range().start());
    full.read(
        segment,
        record -> {
          var rival = hasRivals ? winners.rivalOf(record) : null;
          if ((rival == null || !replacesBackup(rival))
              && rules.survives(record, segment.position())) {
            sink.accept(record);
          }
        });
    scanLive(
        part,
        record -> {
          if (replacesBackup(record)) {
            sink.accept(record);
          }
        });
  }
}
