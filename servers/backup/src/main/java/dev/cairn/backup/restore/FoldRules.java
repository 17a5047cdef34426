package dev.cairn.backup.restore;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.backup.format.DestroyedRange;
import dev.cairn.backup.format.FlushManifest;
import dev.cairn.backup.format.Position;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.RangeMax;
import dev.cairn.base.error.Invariant;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.ColumnFamily;
import java.util.EnumMap;
import java.util.Map;

/// Decides which records count for the state at one timestamp. Among those that do, the highest
/// commit ts and then the highest position wins for each key; see [WinnerTable].
///
/// A range event (an image, a segment of the full backup, a range deletion) kills the records in
/// its range that have a lower position. Add all events first; after that this class is
/// thread-safe.
final class FoldRules {
  private final FullBackupReader full;
  private final long ts;
  private final RangeMax<Position> versionEvents = new RangeMax<>(Position.ZERO);
  private final Map<ColumnFamily, RangeMax<Position>> rawEvents = new EnumMap<>(ColumnFamily.class);

  /// The positions of the images that count although they are after the timestamp.
  private final RangeMax<Position> lateImages = new RangeMax<>(Position.ZERO);

  /// When each key was last destroyed, after the full backup's timestamp; 0 if it was not.
  private final RangeMax<Long> destroyed = new RangeMax<>(0L);

  FoldRules(FullBackupReader full, long ts) {
    this.full = full;
    this.ts = ts;
    for (var family : WinnerTable.RAW_FAMILIES) {
      rawEvents.put(family, new RangeMax<>(Position.ZERO));
    }
  }

  void addImage(FlushManifest.Image image) {
    if (!Timestamps.isAfter(image.stamp(), ts)) {
      rawEvents.values().forEach(events -> events.raise(image.range(), image.position()));
    }
  }

  /// Lets an image from after the timestamp count, with its pairs.
  void addLateImage(FlushManifest.Image image) {
    lateImages.raise(image.range(), image.position());
    rawEvents.values().forEach(events -> events.raise(image.range(), image.position()));
  }

  /// Such a range has no position, so it kills by time. It must be from after the backup ts.
  void addDestroyed(DestroyedRange event) {
    if (!Timestamps.isAfter(event.ts(), ts)) {
      destroyed.raise(event.range(), event.ts());
    }
  }

  /// Ignores records other than range deletions.
  ///
  /// A deletion of versions that the full backup already reflects counts whatever its stamp, so
  /// that it also kills the log's versions.
  void addRangeDeletion(BackupRecord record, Position position, long stamp) {
    boolean inTime = !Timestamps.isAfter(stamp, ts);
    if (record instanceof BackupRecord.VersionsDeleted(var range)
        && (inTime || precedesSnapshot(range, position))) {
      versionEvents.raise(range, position);
    } else if (record instanceof BackupRecord.RawDeleted(var family, var range) && inTime) {
      rawEvents(family).raise(range, position);
    }
  }

  /// Whether a record of the log competes for its key.
  ///
  /// A version up to the backup ts counts only if it follows the segment's snapshot, which has the
  /// outcome of all earlier ones. Its stamp cannot tell: a lagging store may stamp it much later.
  boolean counts(BackupRecord record, Position position, long stamp) {
    boolean inTime =
        switch (record) {
          case BackupRecord.Version(var key, var commitTs, _, _, _) ->
              !Timestamps.isAfter(commitTs, ts)
                  && (Timestamps.isAfter(commitTs, full.manifest().backupTs())
                      || addsToBackup(key, position));
          case BackupRecord.Raw(_, var key, _) ->
              (!Timestamps.isAfter(stamp, ts) || position.equals(lateImages.get(key)))
                  && addsToBackup(key, position);
          case BackupRecord.VersionsDeleted _, BackupRecord.RawDeleted _ -> false;
        };
    return inTime && survives(record, position, stamp);
  }

  /// Whether no range event of the log kills a version or raw pair of the full backup.
  boolean survives(BackupRecord record, Position position) {
    return survives(record, position, full.manifest().backupTs());
  }

  private boolean survives(BackupRecord record, Position position, long stamp) {
    // An import can be much later than its commit ts.
    long written =
        record instanceof BackupRecord.Version version && !version.imported()
            ? version.commitTs()
            : stamp;
    if (Timestamps.isBefore(written, destroyed.get(WinnerTable.keyOf(record)))) {
      return false;
    }
    var event =
        record instanceof BackupRecord.Raw raw
            ? rawEvents(raw.family()).get(raw.key())
            : versionEvents.get(WinnerTable.keyOf(record));
    return event.compareTo(position) <= 0;
  }

  /// Whether the full backup lacks data that a deletion may have removed only after the timestamp.
  boolean isIrreversible(BackupRecord record, Position position, long stamp) {
    if (!Timestamps.isBefore(ts, full.manifest().finishedTs()) || !Timestamps.isAfter(stamp, ts)) {
      return false;
    }
    return switch (record) {
      case BackupRecord.Version _ -> false;
      case BackupRecord.Raw(_, var key, var value) ->
          value == null && !followsSnapshot(key, position);
      case BackupRecord.VersionsDeleted(var range) -> precedesSnapshot(range, position);
      case BackupRecord.RawDeleted(_, var range) -> precedesSnapshot(range, position);
    };
  }

  /// A destroyed range kills all that the full backup has in it, also what was written between the
  /// destruction and the snapshot.
  private boolean addsToBackup(Key key, Position position) {
    return followsSnapshot(key, position) || destroyed.get(key) != 0;
  }

  private boolean followsSnapshot(Key key, Position position) {
    return position.compareTo(full.segmentOf(key).position()) > 0;
  }

  private boolean precedesSnapshot(KeyRange range, Position position) {
    return full.segments()
        .overlapping(range)
        .anyMatch(segment -> position.compareTo(segment.position()) <= 0);
  }

  private RangeMax<Position> rawEvents(ColumnFamily family) {
    return Invariant.present(rawEvents.get(family), "range events of a data family");
  }
}
