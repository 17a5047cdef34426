package dev.cairn.pd.api.grpc.etcd;

import dev.cairn.pd.metadata.member.Membership;
import dev.cairn.pd.metadata.membership.MembershipException;
import dev.cairn.pd.metadata.membership.MembershipService;
import dev.cairn.pd.service.etcd.EtcdCallback;
import dev.cairn.pd.service.etcd.EtcdError;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import kvproto.etcdserverpb.AlarmRequest;
import kvproto.etcdserverpb.AlarmRequest.AlarmAction;
import kvproto.etcdserverpb.AlarmResponse;
import kvproto.etcdserverpb.DefragmentRequest;
import kvproto.etcdserverpb.DefragmentResponse;
import kvproto.etcdserverpb.HashKVRequest;
import kvproto.etcdserverpb.HashKVResponse;
import kvproto.etcdserverpb.HashRequest;
import kvproto.etcdserverpb.HashResponse;
import kvproto.etcdserverpb.MaintenanceGrpc;
import kvproto.etcdserverpb.MoveLeaderRequest;
import kvproto.etcdserverpb.MoveLeaderResponse;
import kvproto.etcdserverpb.ResponseHeader;
import kvproto.etcdserverpb.SnapshotRequest;
import kvproto.etcdserverpb.SnapshotResponse;
import kvproto.etcdserverpb.StatusRequest;
import kvproto.etcdserverpb.StatusResponse;

/// The `etcdserverpb.Maintenance` service: status for `etcdctl endpoint`, and leader transfer.
/// There are no alarms, and RPCs that act on etcd's files return UNIMPLEMENTED. Thread-safe.
final class EtcdMaintenanceService extends MaintenanceGrpc.MaintenanceImplBase {
  /// The reported etcd version; clients reject versions below 3.
  private static final String API_VERSION = "3.4.23";

  private final LeaderGuard guard;
  private final Membership membership;
  private final MembershipService membershipService;

  EtcdMaintenanceService(
      LeaderGuard guard, Membership membership, MembershipService membershipService) {
    this.guard = guard;
    this.membership = membership;
    this.membershipService = membershipService;
  }

  @Override
  public void status(StatusRequest request, StreamObserver<StatusResponse> out) {
    var store = guard.store();
    var callback = new StatusCallback(out);
    if (store == null) {
      callback.sendError(EtcdError.NO_LEADER);
    } else {
      store.status(callback);
    }
  }

  @Override
  public void alarm(AlarmRequest request, StreamObserver<AlarmResponse> out) {
    if (request.getAction() == AlarmAction.GET) {
      out.onNext(AlarmResponse.newBuilder().setHeader(header()).build());
      out.onCompleted();
    } else {
      refuse(out, "PD has no alarms to set or clear");
    }
  }

  @Override
  public void defragment(DefragmentRequest request, StreamObserver<DefragmentResponse> out) {
    refuse(out, "PD metadata needs no defragmentation");
  }

  @Override
  public void hash(HashRequest request, StreamObserver<HashResponse> out) {
    refuse(out, "PD does not support hashing its metadata");
  }

  @Override
  public void hashKV(HashKVRequest request, StreamObserver<HashKVResponse> out) {
    refuse(out, "PD does not support hashing its metadata");
  }

  @Override
  public void snapshot(SnapshotRequest request, StreamObserver<SnapshotResponse> out) {
    refuse(out, "PD metadata cannot be saved as an etcd snapshot");
  }

  @Override
  public void moveLeader(MoveLeaderRequest request, StreamObserver<MoveLeaderResponse> out) {
    try {
      membershipService.transferTo(membershipService.find(request.getTargetID()));
    } catch (MembershipException e) {
      out.onError(
          Status.FAILED_PRECONDITION
              .withDescription("etcdserver: bad leader transferee")
              .withCause(e)
              .asRuntimeException());
      return;
    }
    out.onNext(MoveLeaderResponse.newBuilder().setHeader(header()).build());
    out.onCompleted();
  }

  private ResponseHeader header() {
    return ResponseHeader.newBuilder()
        .setClusterId(membership.clusterId())
        .setMemberId(membership.self().id())
        .build();
  }

  private static void refuse(StreamObserver<?> out, String reason) {
    out.onError(Status.UNIMPLEMENTED.withDescription(reason).asRuntimeException());
  }

  /// Adds the version and the leader to the store's status. An error is reported inside the
  /// response.
  private final class StatusCallback implements EtcdCallback<StatusResponse> {
    private final StreamObserver<StatusResponse> out;

    StatusCallback(StreamObserver<StatusResponse> out) {
      this.out = out;
    }

    @Override
    public void onResponse(StatusResponse status) {
      respond(status.toBuilder());
    }

    @Override
    public void sendError(EtcdError reason) {
      respond(StatusResponse.newBuilder().setHeader(header()).addErrors(reason.text()));
    }

    private void respond(StatusResponse.Builder response) {
      out.onNext(response.setVersion(API_VERSION).setLeader(membership.self().id()).build());
      out.onCompleted();
    }
  }
}
