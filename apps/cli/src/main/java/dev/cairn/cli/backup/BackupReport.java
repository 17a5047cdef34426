package dev.cairn.cli.backup;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.cairn.backup.format.BackupTotals;
import dev.cairn.backup.format.DamagedKeys;
import dev.cairn.backup.format.FullManifest;
import dev.cairn.backup.restore.BrCatalog;
import dev.cairn.backup.restore.BrMeta;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.cli.terminal.Exit;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/// Describes a full backup as text or JSON.
final class BackupReport {
  /// The name of the format that `cairn backup full` writes.
  static final String CAIRN_FORMAT = "cairn";

  private static final double KIB = 1024;
  private static final List<String> UNITS = List.of("KiB", "MiB", "GiB", "TiB");

  private BackupReport() {}

  static List<String> lines(FullManifest manifest) {
    var totals = manifest.totals();
    return List.of(
        timeLine(manifest.backupTs()),
        contentsLine(totals) + ", " + manifest.keyspaces().size() + " keyspaces",
        sizeLine(totals));
  }

  /// Prints what the backup lacks, and returns the exit code.
  static int checkComplete(FullManifest manifest, Consumer<String> errors) {
    var lack = manifest.incompleteness();
    lack.ifPresent(text -> errors.accept("cairn: " + text + DamagedKeys.ADVICE));
    return lack.isEmpty() ? Exit.OK : Exit.FAILED;
  }

  static List<String> lines(BrMeta meta) {
    var totals = meta.totals();
    return List.of(
        "format:     " + BrCatalog.formatOf(meta),
        timeLine(meta.backupTs()),
        contentsLine(totals),
        sizeLine(totals));
  }

  private static String timeLine(long backupTs) {
    return backupTs == 0
        ? "backup ts:  none"
        : "backup ts:  %s (%s)".formatted(Long.toUnsignedString(backupTs), time(backupTs));
  }

  private static String contentsLine(BackupTotals totals) {
    return "contents:   %s transactional keys, %s raw pairs"
        .formatted(totals.transactionalKeys(), totals.rawPairs());
  }

  private static String sizeLine(BackupTotals totals) {
    return "size:       %s of data, stored as %s in %s files"
        .formatted(size(totals.dataBytes()), size(totals.storedBytes()), totals.files());
  }

  static ObjectNode json(String location, FullManifest manifest) {
    return json(location, manifest.clusterId(), manifest.backupTs(), manifest.totals())
        .put("complete", manifest.incompleteness().isEmpty())
        .put("finished_ts", manifest.finishedTs())
        .put("raw_format", manifest.rawFormat().name())
        .put("keyspaces", manifest.keyspaces().size());
  }

  static ObjectNode json(String location, long clusterId, long backupTs, BackupTotals totals) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("storage", location)
        .put("cluster_id", Long.toUnsignedString(clusterId))
        .put("backup_ts", backupTs)
        .put("backup_time", backupTs == 0 ? null : time(backupTs))
        .put("segments", totals.segments())
        .put("files", totals.files())
        .put("transactional_keys", totals.transactionalKeys())
        .put("raw_pairs", totals.rawPairs())
        .put("data_bytes", totals.dataBytes())
        .put("stored_bytes", totals.storedBytes());
  }

  /// The physical time of a timestamp, in UTC.
  static String time(long timestamp) {
    return Timestamps.toInstant(timestamp).toString();
  }

  static String size(long bytes) {
    double amount = bytes / KIB;
    int unit = 0;
    while (amount >= KIB && unit < UNITS.size() - 1) {
      amount /= KIB;
      unit++;
    }
    return String.format(Locale.ROOT, "%.1f %s", amount, UNITS.get(unit));
  }
}
