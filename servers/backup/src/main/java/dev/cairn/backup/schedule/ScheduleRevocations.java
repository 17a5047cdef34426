package dev.cairn.backup.schedule;

import dev.cairn.backup.restore.BackedUpRevocations;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.StorageConfig;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.net.revocation.RevokedKeys;
import java.util.function.Function;
import java.util.stream.Stream;

/// Finds the revoked keys in a schedule's newest backup and log, which a restore of an earlier time
/// would not read.
public final class ScheduleRevocations {
  private ScheduleRevocations() {}

  /// Reads the last history in line with that of `request`. Blocks.
  public static RevokedKeys newest(
      RestoreChoice.Request request, Function<StorageConfig, ExternalStorage> opener) {
    var storage = request.storage();
    try (var root = opener.apply(storage)) {
      var contents = new ScheduleCatalog(root, lastHistory(request, root, opener)).read();
      var backups =
          contents.backups().reversed().stream()
              .filter(backup -> backup.state() == Retention.State.GOOD)
              .limit(1)
              .map(backup ->
                  read(opener, storage.resolve(backup.name()), BackedUpRevocations::ofFull));
      var logs =
          contents.logs().reversed().stream()
              .filter(ScheduleCatalog.LogEntry::hasOwnFiles)
              .map(log -> read(opener, storage.resolve(log.name()), BackedUpRevocations::ofLog));
      return Stream.concat(backups, logs).reduce(RevokedKeys.NONE, RevokedKeys::with);
    }
  }

  private static long lastHistory(
      RestoreChoice.Request request,
      ExternalStorage root,
      Function<StorageConfig, ExternalStorage> opener) {
    var histories = new ScheduleHistories(root, request.storage(), opener);
    try {
      return histories.choose(request.clusterId(), Long.MAX_VALUE).id();
    } catch (StorageException _) {
      // Several histories follow the restored one.
      return histories.choose(request.clusterId(), request.ts().orElse(Long.MAX_VALUE)).id();
    }
  }

  private static RevokedKeys read(
      Function<StorageConfig, ExternalStorage> opener,
      StorageConfig config,
      Function<ExternalStorage, RevokedKeys> reader) {
    try (var storage = opener.apply(config)) {
      return reader.apply(storage);
    }
  }
}
