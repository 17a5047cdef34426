package dev.cairn.backup.format;

import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.base.tso.Timestamps;
import java.util.List;
import java.util.regex.Pattern;

/// A [RecordFile] of a log. Its name ends with the time of its earliest change, so that a restore
/// knows whether it needs the file without reading it. The manifest cannot hold that time, because
/// earlier releases reject unknown fields.
public final class LogDataFile {
  private static final Pattern DATED_NAME = Pattern.compile(".*-from-([0-9a-f]{16})");

  private LogDataFile() {}

  public static FileRef write(ExternalStorage log, String namePrefix, List<RecordBatch> batches) {
    long firstTs = Timestamps.MAX;
    for (var batch : batches) {
      for (var record : batch.records()) {
        long ts =
            record instanceof BackupRecord.Version version ? version.commitTs() : batch.stamp();
        firstTs = Timestamps.isBefore(ts, firstTs) ? ts : firstTs;
      }
    }
    return RecordFile.write(log, "%s-from-%016x".formatted(namePrefix, firstTs), batches);
  }

  /// False for a file of release 0.4 or earlier.
  public static boolean isDated(FileRef file) {
    return DATED_NAME.matcher(file.name()).matches();
  }

  /// Whether all changes in the file are known to be after `ts`. Releases up to 0.4 did not date
  /// their files.
  public static boolean isAfter(FileRef file, long ts) {
    var name = DATED_NAME.matcher(file.name());
    return name.matches() && Timestamps.isAfter(Long.parseUnsignedLong(name.group(1), 16), ts);
  }
}
