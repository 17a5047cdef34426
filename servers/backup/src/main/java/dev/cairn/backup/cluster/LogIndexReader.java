package dev.cairn.backup.cluster;

import dev.cairn.backup.restore.LogIndex;
import dev.cairn.backup.storage.ExternalStorage;

/// Reads a log's index with many requests at a time, since a long log has many small manifests.
public final class LogIndexReader {
  private static final int REQUESTS_AT_ONCE = 32;

  private LogIndexReader() {}

  /// Blocks; see [LogIndex#read(ExternalStorage)].
  public static LogIndex read(ExternalStorage log) {
    return LogIndex.read(
        log, (names, fetch) -> RestoreTasks.forEach(names, REQUESTS_AT_ONCE, fetch));
  }
}
