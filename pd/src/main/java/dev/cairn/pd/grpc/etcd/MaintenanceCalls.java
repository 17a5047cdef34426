package dev.cairn.pd.grpc.etcd;

import dev.cairn.pd.member.Membership;
import dev.cairn.pd.revisions.Refusal;
import dev.cairn.pd.revisions.Reply;
import dev.cairn.pd.roster.Roster;
import dev.cairn.pd.roster.RosterException;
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
final class MaintenanceCalls extends MaintenanceGrpc.MaintenanceImplBase {
  /// The reported etcd version; clients reject versions below 3.
  private static final String API_VERSION = "3.4.23";

  private final Lead lead;
  private final Membership membership;
  private final Roster roster;

  MaintenanceCalls(Lead lead, Membership membership, Roster roster) {
    this.lead = lead;
    this.membership = membership;
    this.roster = roster;
  }

  @Override
  public void status(StatusRequest request, StreamObserver<StatusResponse> out) {
    var revisions = lead.revisions();
    var complete = new Complete(out);
    if (revisions == null) {
      complete.refuse(Refusal.NO_LEADER);
    } else {
      revisions.status(complete);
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
      roster.transferTo(roster.find(request.getTargetID()));
    } catch (RosterException e) {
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

  private static void refuse(StreamObserver<?> out, String why) {
    out.onError(Status.UNIMPLEMENTED.withDescription(why).asRuntimeException());
  }

  /// Adds the version and the leader to the store's status. An error is reported inside the
  /// response.
  private final class Complete implements Reply<StatusResponse> {
    private final StreamObserver<StatusResponse> out;

    Complete(StreamObserver<StatusResponse> out) {
      this.out = out;
    }

    @Override
    public void answer(StatusResponse known) {
      end(known.toBuilder());
    }

    @Override
    public void refuse(Refusal why) {
      end(StatusResponse.newBuilder().setHeader(header()).addErrors(why.text()));
    }

    private void end(StatusResponse.Builder answer) {
      out.onNext(answer.setVersion(API_VERSION).setLeader(membership.self().id()).build());
      out.onCompleted();
    }
  }
}
