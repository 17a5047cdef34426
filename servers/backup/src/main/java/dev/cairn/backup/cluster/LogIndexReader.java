package dev.cairn.backup.cluster;

import dev.cairn.backup.restore.LogBackupIndex;
import dev.cairn.backup.storage.ExternalStorage;

/// Reads a log's index with many requests at a time, since a long log has many small manifests.
public final class LogIndexReader {
  private static final int REQUESTS_AT_ONCE = 32;

  private LogIndexReader() {}

  /// Blocks; see [LogBackupIndex#read(ExternalStorage)].
  public static LogBackupIndex read(ExternalStorage log) {
    return LogBackupIndex.read(
        log, (names, fetch) -> RestoreTasks.forEach(names, REQUESTS_AT_ONCE, fetch));
  }
}
