package dev.cairn.backup.restore;

import dev.cairn.backup.storage.ExternalStorage;
import java.util.List;

/// Truncates a log backup on the calling thread.
public final class TestTruncation {
  private TestTruncation() {}

  public static LogTruncation.Result truncate(ExternalStorage log, long untilTs, boolean dryRun) {
    return LogTruncation.truncate(log, LogBackupIndex.read(log), untilTs, dryRun, List::forEach);
  }
}
