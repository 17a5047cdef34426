package dev.cairn.backup.restore;

import dev.cairn.backup.format.FlushManifest;
import dev.cairn.backup.format.FullManifest;
import dev.cairn.backup.format.LogBreak;
import dev.cairn.backup.format.LogHeader;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.base.tso.Timestamps;
import java.util.Optional;

/// The timestamps that a full backup and a log backup can restore together.
///
/// @param from the first one
/// @param to the last one; before `from` if there is none
/// @param lostManifest the missing flush manifest that ends the window early, or empty
/// @param breakCause the break in history at which the log ends, or empty
public record RestoreWindow(long from, long to, String lostManifest, String breakCause) {
  /// Throws [StorageException] if the log does not continue the full backup.
  public static RestoreWindow of(FullManifest full, LogBackupIndex log) {
    requireContinuation(full, log.header());
    return of(full.earliestPoint(), full.backupTs(), log);
  }

  /// The window of a full backup from the first time that `log` can continue.
  static RestoreWindow of(LogBackupIndex log) {
    long start = Timestamps.max(log.header().startTs(), log.header().truncatedTs());
    return of(start, start, log);
  }

  private static RestoreWindow of(long from, long backupTs, LogBackupIndex log) {
    var scan = log.firstUnsupportedScan(backupTs);
    long endTs = scan.map(FlushManifest::flushTs).orElse(Timestamps.MAX);
    var lost = scan.map(flush -> "that precedes " + flush.objectName()).orElse("");
    for (var gap : log.gaps().reversed()) {
      // The later checkpoints of every store may rely on the lost flush.
      if (Timestamps.isAfter(gap.maxTs(), backupTs) && !Timestamps.isAfter(gap.firstTs(), endTs)) {
        endTs = gap.firstTs();
        lost = gap.name();
      }
    }
    var end = log.end();
    long breakTs = end.map(LogBreak::ts).orElse(Timestamps.MAX);
    return new RestoreWindow(
        from,
        log.checkpointBefore(Timestamps.isBefore(breakTs, endTs) ? breakTs : endTs),
        lost,
        end.map(LogBreak::cause).orElse(""));
  }

  /// Whether the log has lost nothing, and ends before the full backup at `backupTs`, as it does
  /// while paused.
  public boolean endsBeforeBackup(long backupTs) {
    return lostManifest.isEmpty()
        && Timestamps.isAfter(from, to)
        && !Timestamps.isAfter(to, backupTs);
  }

  RestoreWindow startingAt(long ts) {
    return new RestoreWindow(ts, to, lostManifest, breakCause);
  }

  /// The end of the log. Throws [StorageException] if a lost manifest ends the window before it.
  public long latest() {
    if (!lostManifest.isEmpty()) {
      throw new StorageException(
          "cannot restore to the latest time, because the flush manifest %s is missing or damaged; the log is complete only up to %s%s"
              .formatted(
                  lostManifest,
                  describe(to),
                  Timestamps.isAfter(from, to)
                      ? ", which is before the full backup"
                      : ", which --to accepts"));
    }
    return to;
  }

  private static void requireContinuation(FullManifest full, LogHeader log) {
    if (full.clusterId() != log.clusterId()) {
      throw new StorageException(
          "the full backup is of cluster %s, but the log backup is of cluster %s"
              .formatted(
                  Long.toUnsignedString(full.clusterId()), Long.toUnsignedString(log.clusterId())));
    }
    if (full.rawFormat() != log.rawFormat()) {
      throw new StorageException(
          "the full backup has raw format %s, but the log backup has %s"
              .formatted(full.rawFormat(), log.rawFormat()));
    }
    long logStart = Timestamps.max(log.startTs(), log.truncatedTs());
    if (Timestamps.isBefore(full.backupTs(), logStart)) {
      throw new StorageException(
          "the full backup was taken at %s, but the log backup %s %s; use a later full backup"
              .formatted(
                  describe(full.backupTs()),
                  logStart == log.startTs() ? "starts at" : "is truncated up to",
                  describe(logStart)));
    }
  }

  /// Throws a [StorageException] that names the window unless `ts` is in it.
  public void require(long ts) {
    if (!Timestamps.isBefore(ts, from) && !Timestamps.isAfter(ts, to)) {
      return;
    }
    var problem =
        Timestamps.isAfter(from, to)
            ? "the recoverable window is empty: it would start at %s, but the log is complete only up to %s"
            : "it is outside the recoverable window, from %s to %s";
    throw new StorageException(
        "cannot restore to "
            + describe(ts)
            + ": "
            + problem.formatted(describe(from), describe(to))
            + (lostManifest.isEmpty()
                ? ""
                : "; the window ends there because the flush manifest "
                    + lostManifest
                    + " is missing or damaged")
            + describeBreak().map(text -> "; " + text).orElse(""));
  }

  /// Says why the log ends early, if it does so at a break in history.
  public Optional<String> describeBreak() {
    // The cause comes from the storage, and goes to a terminal.
    return breakCause.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "the log ends at %s, because then %s"
                .formatted(describe(to), breakCause.replaceAll("\\p{Cc}", "?")));
  }

  /// A timestamp for messages: in RFC 3339 UTC and as a TSO.
  static String describe(long ts) {
    return Timestamps.toInstant(ts) + " (TSO " + Long.toUnsignedString(ts) + ")";
  }
}
