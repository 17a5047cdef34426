package dev.cairn.pd.grpc.etcd;

import dev.cairn.base.env.Loops;
import dev.cairn.base.error.CairnException;
import dev.cairn.pd.member.Membership;
import dev.cairn.pd.revisions.Refusal;
import dev.cairn.pd.roster.Roster;
import dev.cairn.pd.roster.RosterException;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import kvproto.etcdserverpb.ClusterGrpc;
import kvproto.etcdserverpb.Member;
import kvproto.etcdserverpb.MemberAddRequest;
import kvproto.etcdserverpb.MemberAddResponse;
import kvproto.etcdserverpb.MemberListRequest;
import kvproto.etcdserverpb.MemberListResponse;
import kvproto.etcdserverpb.MemberPromoteRequest;
import kvproto.etcdserverpb.MemberPromoteResponse;
import kvproto.etcdserverpb.MemberRemoveRequest;
import kvproto.etcdserverpb.MemberRemoveResponse;
import kvproto.etcdserverpb.MemberUpdateRequest;
import kvproto.etcdserverpb.MemberUpdateResponse;
import kvproto.etcdserverpb.ResponseHeader;

/// The `etcdserverpb.Cluster` service: lists and changes PD's members. Unlike in etcd, a new member
/// always starts as a learner and is promoted automatically once it has caught up. Thread-safe.
final class ClusterCalls extends ClusterGrpc.ClusterImplBase {
  private final Membership membership;
  private final Roster roster;
  private final Loops.Pool durable;

  /// `durable` runs the RPCs that wait for a metadata commit.
  ClusterCalls(Membership membership, Roster roster, Loops.Pool durable) {
    this.membership = membership;
    this.roster = roster;
    this.durable = durable;
  }

  private ResponseHeader header() {
    return ResponseHeader.newBuilder()
        .setClusterId(membership.clusterId())
        .setMemberId(membership.self().id())
        .build();
  }

  /// Omits voters without a client URL, as clients use the first URL without checking.
  private List<Member> everybody() {
    return Stream.concat(
            membership.members().stream()
                .filter(one -> !one.clientUrls().isEmpty())
                .map(one -> toProto(one, false)),
            membership.learners().stream().map(one -> toProto(one, true)))
        .toList();
  }

  private static Member toProto(dev.cairn.pd.member.Member member, boolean learner) {
    return Member.newBuilder()
        .setID(member.id())
        .setName(member.name())
        .addAllPeerURLs(member.peerUrls())
        .addAllClientURLs(member.clientUrls())
        .setIsLearner(learner)
        .build();
  }

  @Override
  public void memberList(MemberListRequest request, StreamObserver<MemberListResponse> out) {
    out.onNext(
        MemberListResponse.newBuilder().setHeader(header()).addAllMembers(everybody()).build());
    out.onCompleted();
  }

  @Override
  public void memberAdd(MemberAddRequest request, StreamObserver<MemberAddResponse> out) {
    change(
        out,
        () -> {
          var added = roster.announce(request.getPeerURLsList());
          return MemberAddResponse.newBuilder()
              .setHeader(header())
              .setMember(toProto(added, true))
              .addAllMembers(everybody())
              .build();
        });
  }

  @Override
  public void memberRemove(MemberRemoveRequest request, StreamObserver<MemberRemoveResponse> out) {
    change(
        out,
        () -> {
          var header = header();
          roster.remove(request.getID());
          return MemberRemoveResponse.newBuilder()
              .setHeader(header)
              .addAllMembers(everybody())
              .build();
        });
  }

  @Override
  public void memberUpdate(MemberUpdateRequest request, StreamObserver<MemberUpdateResponse> out) {
    change(
        out,
        () -> {
          roster.move(request.getID(), request.getPeerURLsList());
          return MemberUpdateResponse.newBuilder()
              .setHeader(header())
              .addAllMembers(everybody())
              .build();
        });
  }

  @Override
  public void memberPromote(
      MemberPromoteRequest request, StreamObserver<MemberPromoteResponse> out) {
    change(
        out,
        () -> {
          roster.promote(request.getID());
          return MemberPromoteResponse.newBuilder()
              .setHeader(header())
              .addAllMembers(everybody())
              .build();
        });
  }

  private <T> void change(StreamObserver<T> out, Supplier<T> work) {
    boolean taken =
        durable.tryExecute(() -> {
          T answer;
          try {
            answer = work.get();
          } catch (RosterException e) {
            out.onError(status(e));
            return;
          } catch (CairnException _) {
            out.onError(Lead.status(Refusal.LEADER_LOST));
            return;
          }
          out.onNext(answer);
          out.onCompleted();
        });
    if (!taken) {
      out.onError(Lead.status(Refusal.TOO_MANY_REQUESTS));
    }
  }

  /// Uses etcd's error texts, which clients compare.
  static StatusRuntimeException status(RosterException e) {
    var status =
        switch (e.reason()) {
          case UNKNOWN -> Status.NOT_FOUND.withDescription("etcdserver: member not found");
          case TAKEN ->
              Status.FAILED_PRECONDITION.withDescription("etcdserver: Peer URLs already exists");
          case ADDRESS ->
              Status.INVALID_ARGUMENT.withDescription("etcdserver: given member URLs are invalid");
          case SILENT ->
              Status.FAILED_PRECONDITION.withDescription(
                  "etcdserver: re-configuration failed due to not enough started members");
          case VOTES ->
              Status.FAILED_PRECONDITION.withDescription(
                  "etcdserver: can only promote a learner member");
          case BEHIND ->
              Status.FAILED_PRECONDITION.withDescription(
                  "etcdserver: can only promote a learner member which is in sync with leader");
        };
    return status.withCause(e).asRuntimeException();
  }
}
