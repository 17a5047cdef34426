package dev.cairn.backup.cluster;

import com.google.protobuf.ByteString;
import dev.cairn.backup.storage.StorageConfig;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.rpc.placement.PdRefusedException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import kvproto.cairnpb.ChangeLogTaskRequest;
import kvproto.cairnpb.LogTaskInfo;
import kvproto.cairnpb.LogTaskStatusResponse;
import kvproto.cairnpb.StartLogTaskRequest;

/// Reads and changes the log backup task in PD. Calls block and throw [CairnException].
public final class LogTaskAdmin {
  private final PdClient pd;

  public LogTaskAdmin(PdClient pd) {
    this.pd = pd;
  }

  /// The task, if there is one, and the stores' reports.
  public LogTaskStatusResponse status() {
    return await(pd.logTask().status());
  }

  /// The task; throws if there is none.
  public LogTaskInfo task() {
    var status = status();
    if (!status.hasTask()) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "the cluster has no log backup task; start one with `cairn log start`");
    }
    return status.getTask();
  }

  /// The stores that lead a Region as far as PD knows. The checkpoint needs the flushes of each.
  Set<Long> leadingStores() {
    return PdClient.await(pd.scanRegions(ByteString.EMPTY, ByteString.EMPTY, 0)).stream()
        .map(region -> region.getLeader().getStoreId())
        .collect(Collectors.toSet());
  }

  /// Pauses, resumes or stops the task that started at `startTs`, and returns the new status.
  public LogTaskStatusResponse change(long startTs, ChangeLogTaskRequest.Change change) {
    return await(pd.logTask().change(startTs, change));
  }

  /// Gives the paused `task` another URL for the same location, such as one with new credentials.
  public void replaceUrl(LogTaskInfo task, StorageConfig storage) {
    if (!task.getPaused()) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "the log backup task is running; pause it before you change its storage URL");
    }
    if (!storage.redactedUrl().equals(task.getStorageUrl())) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "the log backup task writes to %s; only the parameters after '?' can change"
              .formatted(task.getStorageUrl()));
    }
    var request =
        StartLogTaskRequest.newBuilder()
            .setName(task.getName())
            .setStorageUrl(storage.url())
            .setKeyFile(task.getKeyFile())
            .setStartTs(task.getStartTs())
            .setFlushIntervalMs(task.getFlushIntervalMs());
    var _ = await(pd.logTask().start(request.build()));
  }

  private static LogTaskStatusResponse await(CompletableFuture<LogTaskStatusResponse> call) {
    try {
      return PdClient.await(call);
    } catch (PdRefusedException e) {
      throw new CairnException(ErrorCode.REQUEST_FAILED, e.reason(), e);
    }
  }
}
