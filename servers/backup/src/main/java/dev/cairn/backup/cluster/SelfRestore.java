package dev.cairn.backup.cluster;

import dev.cairn.backup.history.OwnHistory;
import dev.cairn.backup.schedule.RestoreChoice;
import dev.cairn.backup.schedule.ScheduleHistories;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.StorageConfig;
import dev.cairn.rpc.placement.PdClient;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/// Keeps a cluster that restores its scheduled backups into itself from reading those of a copy,
/// which has the same cluster id.
public final class SelfRestore {
  private SelfRestore() {}

  /// Chooses in the target's own history. Empty unless all catalogs in the storage are of its
  /// cluster: the replacement of a lost cluster may have backed up its empty self there. Blocks,
  /// and throws as [RestoreChoice#ofOwnHistory] does.
  public static Optional<RestoreChoice> choose(
      PdClient target,
      RestoreChoice.Request request,
      Function<StorageConfig, ExternalStorage> opener) {
    var history = new OwnHistory(target);
    long own = history.catalog();
    try (var root = opener.apply(request.storage())) {
      var clusters = new ScheduleHistories(root, request.storage(), opener).clusterIds();
      if (!clusters.equals(Set.of(PdClient.await(target.clusterId())))) {
        return Optional.empty();
      }
    }
    var choice =
        RestoreChoice.ofOwnHistory(
            new RestoreChoice.Request(
                request.storage(), own, request.ts(), request.backupTs(), request.log()),
            opener,
            LogIndexReader::read);
    if (choice.log() != null) {
      try (var log = opener.apply(choice.log().config())) {
        history.requireOwn(log);
      }
    }
    return Optional.of(choice);
  }
}
