package dev.cairn.backup.cluster;

import dev.cairn.backup.format.LogHeader;
import dev.cairn.backup.history.OtherHistoryException;
import dev.cairn.backup.history.StoreClaims;
import dev.cairn.backup.schedule.ScheduleHistories;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.OutageWait;
import dev.cairn.backup.storage.StorageConfig;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.backup.storage.Storages;
import dev.cairn.base.error.CairnException;
import dev.cairn.rpc.placement.PdClient;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Claims the catalog and the log for the steps of a scheduled run.
///
/// Calls block. They throw [OtherHistoryException], which ends the run, if another copy of the
/// cluster has written to either.
record ScheduledClaims(ScheduledRun run, StoreClaims claims) {
  private static final Logger log = LoggerFactory.getLogger(ScheduledClaims.class);

  /// Precedes a step that adds to the catalog. Throws [CairnException] if the storage fails.
  void claim() {
    claimLog();
    var history = claims.claimCatalog(run.catalog().claims(), historyId());
    if (historyId() != 0) {
      try (var root = run.open(run.storage())) {
        new ScheduleHistories(root, run.storage(), this::openWithoutWaiting)
            .recordOrigin(PdClient.await(run.cluster().pd().clusterId()), history);
      }
    }
  }

  /// Precedes a cleanup, which must also work in a full storage.
  void claimOrCheck() {
    try {
      claim();
    } catch (StorageException _) {
      claims.checkCatalog(run.catalog().claims(), historyId());
    }
  }

  private long historyId() {
    return run.grant().getProgress().getHistoryId();
  }

  /// The log shows another copy sooner than the catalog does. And a copy from before this run must
  /// not continue a paused log, which would then follow this run's backup.
  private void claimLog() {
    var granted = run.grant().getLogTask();
    var task = run.logTask();
    if (task == null || task.getEnded() || task.getStartTs() != granted.getStartTs()) {
      return;
    }
    try (var storage =
        openWithoutWaiting(new StorageConfig(granted.getStorageUrl(), granted.getKeyFile()))) {
      if (storage.read(LogHeader.NAME) != null) {
        claims.claimLog(storage, task.getStartTs());
      }
    } catch (CairnException e) {
      // The run may be about to replace the log's storage or credentials.
      log.atDebug().setCause(e).log("cannot claim the log");
    } catch (OtherHistoryException e) {
      // Unless the task was only stopped, PD refuses the claim on the catalog too.
      log.atDebug().setCause(e).log("the log has ended");
    }
  }

  /// For a log whose endpoint may be gone for good.
  private ExternalStorage openWithoutWaiting(StorageConfig config) {
    return run.lease().guard(Storages.open(config, run.env(), OutageWait.NONE));
  }
}
