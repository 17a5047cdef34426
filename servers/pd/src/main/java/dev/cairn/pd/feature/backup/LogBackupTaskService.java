package dev.cairn.pd.feature.backup;

import dev.cairn.pd.api.grpc.RpcDispatcher;
import dev.cairn.pd.extension.LeaderCore;
import dev.cairn.rpc.placement.StoreToken;
import io.grpc.stub.StreamObserver;
import java.util.function.Supplier;
import kvproto.cairnpb.ChangeLogTaskRequest;
import kvproto.cairnpb.ClaimRequest;
import kvproto.cairnpb.ClaimResponse;
import kvproto.cairnpb.GetLogTaskStatusRequest;
import kvproto.cairnpb.LogBackupTaskGrpc;
import kvproto.cairnpb.LogTaskHeartbeatRequest;
import kvproto.cairnpb.LogTaskHeartbeatResponse;
import kvproto.cairnpb.LogTaskStatusResponse;
import kvproto.cairnpb.StartLogTaskRequest;
import kvproto.pdpb.ErrorType;

/// The `cairnpb.LogBackupTask` service. Refusals are returned in the response header. Thread-safe.
final class LogBackupTaskService extends LogBackupTaskGrpc.LogBackupTaskImplBase {
  private final RpcDispatcher dispatcher;
  private final LogBackupTasks tasks;
  private final BackupHistory history;
  private final StoreVerifier verifier;

  LogBackupTaskService(
      LeaderCore core, LogBackupTasks tasks, BackupHistory history, StoreVerifier verifier) {
    this.dispatcher = core.dispatcher();
    this.tasks = tasks;
    this.history = history;
    this.verifier = verifier;
  }

  @Override
  public void startLogTask(StartLogTaskRequest request, StreamObserver<LogTaskStatusResponse> out) {
    dispatcher.respondOnCommitPool(
        request.getHeader(), out, () -> statusAfter(() -> tasks.start(request)));
  }

  @Override
  public void changeLogTask(
      ChangeLogTaskRequest request, StreamObserver<LogTaskStatusResponse> out) {
    dispatcher.respondOnCommitPool(
        request.getHeader(), out, () -> statusAfter(() -> change(request)));
  }

  @Override
  public void getLogTaskStatus(
      GetLogTaskStatusRequest request, StreamObserver<LogTaskStatusResponse> out) {
    dispatcher.respond(request.getHeader(), out, this::status);
  }

  @Override
  public void logTaskHeartbeat(
      LogTaskHeartbeatRequest request, StreamObserver<LogTaskHeartbeatResponse> out) {
    Supplier<LogTaskHeartbeatResponse> work =
        () -> {
          var response = LogTaskHeartbeatResponse.newBuilder().setHeader(dispatcher.okHeader());
          tasks.heartbeat(request).ifPresent(response::setTask);
          return response.build();
        };
    var guarded = new CredentialGuard(request, out);
    if (LogBackupTasks.mayBlock(request)) {
      dispatcher.respondOnCommitPool(request.getHeader(), guarded, work);
    } else {
      dispatcher.respond(request.getHeader(), guarded, work);
    }
  }

  @Override
  public void claimBackupStorage(ClaimRequest request, StreamObserver<ClaimResponse> out) {
    dispatcher.respondOnCommitPool(
        request.getHeader(),
        out,
        () -> history.claimStorage(request).toBuilder().setHeader(dispatcher.okHeader()).build());
  }

  @Override
  public void claimFullBackup(ClaimRequest request, StreamObserver<ClaimResponse> out) {
    dispatcher.respondOnCommitPool(
        request.getHeader(),
        out,
        () ->
            history.claimFullBackup(request).toBuilder().setHeader(dispatcher.okHeader()).build());
  }

  /// Sends a response with credentials only to a verified store. Others get a refusal and not the
  /// bare URL, with which a store would write to the wrong place.
  private final class CredentialGuard implements StreamObserver<LogTaskHeartbeatResponse> {
    private final LogTaskHeartbeatRequest request;
    private final StreamObserver<LogTaskHeartbeatResponse> out;

    CredentialGuard(LogTaskHeartbeatRequest request, StreamObserver<LogTaskHeartbeatResponse> out) {
      this.request = request;
      this.out = out;
    }

    @Override
    public void onNext(LogTaskHeartbeatResponse response) {
      if (!LogBackupTasks.hasCredentials(response.getTask())) {
        send(response);
        return;
      }
      var _ =
          verifier
              .refusal(request.getStoreId(), StoreToken.in(request))
              .thenAccept(refusal -> send(refusal.map(this::refuse).orElse(response)));
    }

    private LogTaskHeartbeatResponse refuse(String reason) {
      var message = "only stores get the credentials of the log backup task: " + reason;
      return LogTaskHeartbeatResponse.newBuilder()
          .setHeader(dispatcher.errorHeader(ErrorType.INVALID_VALUE, message))
          .build();
    }

    private void send(LogTaskHeartbeatResponse response) {
      out.onNext(response);
      out.onCompleted();
    }

    @Override
    public void onError(Throwable failure) {
      out.onError(failure);
    }

    /// [#send] completes the call, which may be later.
    @Override
    public void onCompleted() {}
  }

  private void change(ChangeLogTaskRequest request) {
    switch (request.getChange()) {
      case PAUSE -> tasks.pause(request.getStartTs());
      case RESUME -> tasks.resume(request.getStartTs());
      case STOP -> tasks.stop(request.getStartTs());
      case UNSPECIFIED, UNRECOGNIZED ->
          throw new IllegalArgumentException("unknown change " + request.getChangeValue());
    }
  }

  private LogTaskStatusResponse statusAfter(Runnable change) {
    try {
      change.run();
      return status();
    } catch (IllegalArgumentException e) {
      var header = dispatcher.errorHeader(ErrorType.INVALID_VALUE, String.valueOf(e.getMessage()));
      return LogTaskStatusResponse.newBuilder().setHeader(header).build();
    }
  }

  private LogTaskStatusResponse status() {
    return tasks.status().toBuilder().setHeader(dispatcher.okHeader()).build();
  }
}
