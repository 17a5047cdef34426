package dev.cairn.pd.api.grpc.etcd;

import dev.cairn.base.env.Loops;
import dev.cairn.base.error.CairnException;
import dev.cairn.pd.metadata.member.Membership;
import dev.cairn.pd.metadata.membership.MembershipException;
import dev.cairn.pd.metadata.membership.MembershipService;
import dev.cairn.pd.service.etcd.EtcdError;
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
final class EtcdClusterService extends ClusterGrpc.ClusterImplBase {
  private final Membership membership;
  private final MembershipService membershipService;
  private final Loops.Pool commitPool;

  /// `commitPool` runs the RPCs that wait for a metadata commit.
  EtcdClusterService(
      Membership membership, MembershipService membershipService, Loops.Pool commitPool) {
    this.membership = membership;
    this.membershipService = membershipService;
    this.commitPool = commitPool;
  }

  private ResponseHeader header() {
    return ResponseHeader.newBuilder()
        .setClusterId(membership.clusterId())
        .setMemberId(membership.self().id())
        .build();
  }

  /// Omits voters without a client URL, as clients use the first URL without checking.
  private List<Member> listMembers() {
    return Stream.concat(
            membership.voters().stream()
                .filter(member -> !member.clientUrls().isEmpty())
                .map(member -> toProto(member, false)),
            membership.learners().stream().map(member -> toProto(member, true)))
        .toList();
  }

  private static Member toProto(dev.cairn.pd.metadata.member.Member member, boolean learner) {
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
        MemberListResponse.newBuilder().setHeader(header()).addAllMembers(listMembers()).build());
    out.onCompleted();
  }

  @Override
  public void memberAdd(MemberAddRequest request, StreamObserver<MemberAddResponse> out) {
    runChange(
        out,
        () -> {
          var added = membershipService.addLearner(request.getPeerURLsList());
          return MemberAddResponse.newBuilder()
              .setHeader(header())
              .setMember(toProto(added, true))
              .addAllMembers(listMembers())
              .build();
        });
  }

  @Override
  public void memberRemove(MemberRemoveRequest request, StreamObserver<MemberRemoveResponse> out) {
    runChange(
        out,
        () -> {
          var header = header();
          membershipService.remove(request.getID());
          return MemberRemoveResponse.newBuilder()
              .setHeader(header)
              .addAllMembers(listMembers())
              .build();
        });
  }

  @Override
  public void memberUpdate(MemberUpdateRequest request, StreamObserver<MemberUpdateResponse> out) {
    runChange(
        out,
        () -> {
          membershipService.updatePeerUrls(request.getID(), request.getPeerURLsList());
          return MemberUpdateResponse.newBuilder()
              .setHeader(header())
              .addAllMembers(listMembers())
              .build();
        });
  }

  @Override
  public void memberPromote(
      MemberPromoteRequest request, StreamObserver<MemberPromoteResponse> out) {
    runChange(
        out,
        () -> {
          membershipService.promote(request.getID());
          return MemberPromoteResponse.newBuilder()
              .setHeader(header())
              .addAllMembers(listMembers())
              .build();
        });
  }

  private <T> void runChange(StreamObserver<T> out, Supplier<T> work) {
    boolean accepted =
        commitPool.tryExecute(() -> {
          T response;
          try {
            response = work.get();
          } catch (MembershipException e) {
            out.onError(status(e));
            return;
          } catch (CairnException _) {
            out.onError(LeaderGuard.status(EtcdError.LEADER_LOST));
            return;
          }
          out.onNext(response);
          out.onCompleted();
        });
    if (!accepted) {
      out.onError(LeaderGuard.status(EtcdError.TOO_MANY_REQUESTS));
    }
  }

  /// Uses etcd's error texts, which clients compare.
  static StatusRuntimeException status(MembershipException e) {
    var status =
        switch (e.reason()) {
          case NOT_FOUND -> Status.NOT_FOUND.withDescription("etcdserver: member not found");
          case ALREADY_EXISTS ->
              Status.FAILED_PRECONDITION.withDescription("etcdserver: Peer URLs already exists");
          case INVALID_PEER_URL ->
              Status.INVALID_ARGUMENT.withDescription("etcdserver: given member URLs are invalid");
          case MEMBERS_UNAVAILABLE ->
              Status.FAILED_PRECONDITION.withDescription(
                  "etcdserver: re-configuration failed due to not enough started members");
          case NOT_LEARNER ->
              Status.FAILED_PRECONDITION.withDescription(
                  "etcdserver: can only promote a learner member");
          case LEARNER_NOT_READY ->
              Status.FAILED_PRECONDITION.withDescription(
                  "etcdserver: can only promote a learner member which is in sync with leader");
        };
    return status.withCause(e).asRuntimeException();
  }
}
