package dev.cairn.rpc.placement;

import io.grpc.MethodDescriptor;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import kvproto.cairnpb.ChangeLogTaskRequest;
import kvproto.cairnpb.ClaimRequest;
import kvproto.cairnpb.ClaimResponse;
import kvproto.cairnpb.GetLogTaskStatusRequest;
import kvproto.cairnpb.LogBackupTaskGrpc;
import kvproto.cairnpb.LogTaskHeartbeatRequest;
import kvproto.cairnpb.LogTaskHeartbeatResponse;
import kvproto.cairnpb.LogTaskInfo;
import kvproto.cairnpb.LogTaskStatusResponse;
import kvproto.cairnpb.StartLogTaskRequest;

/// The calls of a [PdClient] for the log backup task. It fills in the request headers. Thread-safe.
public final class LogTaskClient {
  private final PdCaller caller;

  LogTaskClient(PdCaller caller) {
    this.caller = caller;
  }

  /// Starts the task.
  public CompletableFuture<LogTaskStatusResponse> start(StartLogTaskRequest request) {
    return caller.call(
        new PdCall<>(
            LogBackupTaskGrpc.getStartLogTaskMethod(),
            header -> request.toBuilder().setHeader(header).build(),
            LogTaskStatusResponse::getHeader));
  }

  /// Pauses, resumes or stops the task that started at `startTs`.
  public CompletableFuture<LogTaskStatusResponse> change(
      long startTs, ChangeLogTaskRequest.Change change) {
    return caller.call(
        new PdCall<>(
            LogBackupTaskGrpc.getChangeLogTaskMethod(),
            header ->
                ChangeLogTaskRequest.newBuilder()
                    .setHeader(header)
                    .setStartTs(startTs)
                    .setChange(change)
                    .build(),
            LogTaskStatusResponse::getHeader));
  }

  /// The task, if there is one, and what the stores have reported. It has no credentials.
  public CompletableFuture<LogTaskStatusResponse> status() {
    return caller.call(
        new PdCall<>(
            LogBackupTaskGrpc.getGetLogTaskStatusMethod(),
            header -> GetLogTaskStatusRequest.newBuilder().setHeader(header).build(),
            LogTaskStatusResponse::getHeader));
  }

  /// Sends a store's report and returns the task.
  public CompletableFuture<Optional<LogTaskInfo>> heartbeat(LogTaskHeartbeatRequest request) {
    var call =
        new PdCall<>(
            LogBackupTaskGrpc.getLogTaskHeartbeatMethod(),
            header -> request.toBuilder().setHeader(header).build(),
            LogTaskHeartbeatResponse::getHeader);
    return caller
        .call(call)
        .thenApply(
            response -> response.hasTask() ? Optional.of(response.getTask()) : Optional.empty());
  }

  /// A store's claim on a backup storage.
  public CompletableFuture<ClaimResponse> claimStorage(ClaimRequest request) {
    return claim(LogBackupTaskGrpc.getClaimBackupStorageMethod(), request);
  }

  /// The same for the command of a full backup.
  public CompletableFuture<ClaimResponse> claimFullBackup(ClaimRequest request) {
    return claim(LogBackupTaskGrpc.getClaimFullBackupMethod(), request);
  }

  private CompletableFuture<ClaimResponse> claim(
      MethodDescriptor<ClaimRequest, ClaimResponse> method, ClaimRequest request) {
    return caller.call(
        new PdCall<>(
            method,
            header -> request.toBuilder().setHeader(header).build(),
            ClaimResponse::getHeader));
  }
}
