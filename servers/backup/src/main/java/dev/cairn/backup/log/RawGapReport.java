package dev.cairn.backup.log;

import dev.cairn.backup.format.BackupRecord;

/// What a store's flushes mean for the times to which raw keys can be restored. A scan copies a
/// Region's raw pairs without the times at which they were written since the checkpoint.
///
/// @param fromTs the start of the first gap that PD has not been told of
/// @param toTs the end of the last one; 0 if there is none
/// @param hasRawData whether the store has written a raw pair to the log
public record RawGapReport(long fromTs, long toTs, boolean hasRawData) {
  static final RawGapReport NONE = new RawGapReport(Long.MAX_VALUE, 0, false);

  public boolean hasGap() {
    return toTs != 0;
  }

  RawGapReport plus(FlushWriter.Content flushed) {
    var scans = flushed.scans();
    return new RawGapReport(
        scans.stream().mapToLong(InitialScan.Result::fromTs).reduce(fromTs, Math::min),
        scans.stream().mapToLong(scan -> scan.image().stamp()).reduce(toTs, Math::max),
        hasRawData
            || scans.stream().anyMatch(InitialScan.Result::hasRawPairs)
            || flushed.changes().stream()
                .flatMap(change -> change.records().stream())
                .anyMatch(BackupRecord.Raw.class::isInstance));
  }

  RawGapReport withoutGap() {
    return new RawGapReport(NONE.fromTs, NONE.toTs, hasRawData);
  }
}
