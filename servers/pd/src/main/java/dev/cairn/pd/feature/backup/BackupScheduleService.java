package dev.cairn.pd.feature.backup;

import com.google.protobuf.ByteString;
import dev.cairn.pd.api.grpc.RpcDispatcher;
import dev.cairn.pd.extension.LeaderCore;
import dev.cairn.rpc.placement.StoreToken;
import io.grpc.stub.StreamObserver;
import kvproto.cairnpb.BackupScheduleHeartbeatRequest;
import kvproto.cairnpb.BackupScheduleHeartbeatResponse;
import kvproto.cairnpb.BackupScheduleResponse;
import kvproto.cairnpb.BackupSchedulesGrpc;
import kvproto.cairnpb.GetBackupScheduleRequest;
import kvproto.cairnpb.RemoveBackupScheduleRequest;
import kvproto.cairnpb.RunBackupScheduleRequest;
import kvproto.cairnpb.SetBackupScheduleRequest;
import kvproto.pdpb.ErrorType;
import kvproto.pdpb.RequestHeader;
import kvproto.pdpb.ResponseHeader;

/// The `cairnpb.BackupSchedules` service. Refusals are returned in the response header.
/// Thread-safe.
final class BackupScheduleService extends BackupSchedulesGrpc.BackupSchedulesImplBase {
  private final RpcDispatcher dispatcher;
  private final LeaderCore core;
  private final BackupSchedules schedules;
  private final StoreVerifier verifier;

  BackupScheduleService(LeaderCore core, BackupSchedules schedules, StoreVerifier verifier) {
    this.dispatcher = core.dispatcher();
    this.core = core;
    this.schedules = schedules;
    this.verifier = verifier;
  }

  @Override
  public void getBackupSchedule(
      GetBackupScheduleRequest request, StreamObserver<BackupScheduleResponse> out) {
    dispatcher.respond(request.getHeader(), out, () -> describe(request.getStorageUrlDigest()));
  }

  @Override
  public void setBackupSchedule(
      SetBackupScheduleRequest request, StreamObserver<BackupScheduleResponse> out) {
    change(request.getHeader(), out, () -> schedules.set(request.getSchedule()));
  }

  @Override
  public void removeBackupSchedule(
      RemoveBackupScheduleRequest request, StreamObserver<BackupScheduleResponse> out) {
    change(
        request.getHeader(), out, () -> schedules.remove(request.getSetBy(), request.getKeepLog()));
  }

  @Override
  public void runBackupSchedule(
      RunBackupScheduleRequest request, StreamObserver<BackupScheduleResponse> out) {
    change(request.getHeader(), out, schedules::requestBackup);
  }

  private void change(
      RequestHeader header, StreamObserver<BackupScheduleResponse> out, Runnable change) {
    dispatcher.respondOnCommitPool(
        header,
        out,
        () -> {
          try {
            change.run();
            return describe(ByteString.EMPTY);
          } catch (IllegalArgumentException e) {
            var refusal = refusal(String.valueOf(e.getMessage()));
            return BackupScheduleResponse.newBuilder().setHeader(refusal).build();
          }
        });
  }

  private BackupScheduleResponse describe(ByteString urlDigest) {
    return schedules.describe(urlDigest).toBuilder().setHeader(leaderHeader()).build();
  }

  @Override
  public void backupScheduleHeartbeat(
      BackupScheduleHeartbeatRequest request, StreamObserver<BackupScheduleHeartbeatResponse> out) {
    if (!schedules.hasWorkFor(request)) {
      respondWith(request, out, dispatcher.okHeader());
    } else if (request.getRunId() != 0 || !schedules.hasCredentials()) {
      heartbeat(request, out, false);
    } else {
      var _ =
          verifier
              .refusal(request.getStoreId(), StoreToken.in(request))
              .thenAccept(refusal ->
                  refusal.ifPresentOrElse(
                      reason ->
                          respondWith(
                              request,
                              out,
                              refusal(
                                  "only stores get the credentials of the backup schedule: "
                                      + reason)),
                      () -> heartbeat(request, out, true)));
    }
  }

  private void heartbeat(
      BackupScheduleHeartbeatRequest request,
      StreamObserver<BackupScheduleHeartbeatResponse> out,
      boolean isVerified) {
    dispatcher.respondOnCommitPool(
        request.getHeader(),
        out,
        () ->
            schedules.heartbeat(request, isVerified).toBuilder().setHeader(leaderHeader()).build());
  }

  private void respondWith(
      BackupScheduleHeartbeatRequest request,
      StreamObserver<BackupScheduleHeartbeatResponse> out,
      ResponseHeader header) {
    dispatcher.respond(
        request.getHeader(),
        out,
        () -> BackupScheduleHeartbeatResponse.newBuilder().setHeader(header).build());
  }

  /// A renewal commits nothing, so only the lease shows that no other leader has granted a run.
  private ResponseHeader leaderHeader() {
    core.requireLease();
    return dispatcher.okHeader();
  }

  private ResponseHeader refusal(String reason) {
    return dispatcher.errorHeader(ErrorType.INVALID_VALUE, reason);
  }
}
