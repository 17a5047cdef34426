package dev.cairn.backup.cluster;

import dev.cairn.backup.restore.LogBackupIndex;
import dev.cairn.backup.storage.ExternalStorage;
import java.util.List;
import java.util.function.Consumer;

/// Reads a log's index with many requests at a time, since a long log has many small manifests.
public final class LogIndexReader {
  private static final int REQUESTS_AT_ONCE = 32;

  private LogIndexReader() {}

  /// Blocks; see [LogBackupIndex#read(ExternalStorage)].
  public static LogBackupIndex read(ExternalStorage log) {
    return LogBackupIndex.read(log, LogIndexReader::fetchAll);
  }

  /// Runs `fetch` for many objects at a time, and rethrows the first failure.
  public static <T> void fetchAll(List<T> objects, Consumer<T> fetch) {
    RestoreTasks.forEach(objects, REQUESTS_AT_ONCE, fetch);
  }
}
