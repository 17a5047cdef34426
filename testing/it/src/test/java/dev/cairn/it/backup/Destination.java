package dev.cairn.it.backup;

import dev.cairn.backup.restore.LogBackupIndex;
import dev.cairn.backup.storage.StorageConfig;
import dev.cairn.backup.storage.Storages;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.it.cluster.Member;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Future;

/// The external storage of a test's full and log backup.
interface Destination {
  String KEY = "0123456789abcdef".repeat(4);

  String fullUrl();

  String logUrl();

  /// The path of the encryption key.
  String keyFile();

  /// The strings that no output may contain.
  List<String> secrets();

  /// Blocks the flushes that start from now on.
  void holdFlushes() throws IOException;

  /// Lets the blocked flush of `store` continue; `flush` completes when it has ended.
  void releaseFlushes(Member store, Future<?> flush) throws IOException;

  /// Reads the log's manifests from the storage.
  default LogBackupIndex readLog() {
    try (var log = Storages.open(new StorageConfig(logUrl(), keyFile()), SystemEnv.create())) {
      return LogBackupIndex.read(log);
    }
  }
}
