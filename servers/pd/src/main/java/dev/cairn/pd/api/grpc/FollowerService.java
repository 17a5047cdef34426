package dev.cairn.pd.api.grpc;

import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.util.function.Supplier;
import kvproto.pdpb.GetClusterInfoRequest;
import kvproto.pdpb.GetClusterInfoResponse;
import kvproto.pdpb.GetMembersRequest;
import kvproto.pdpb.GetMembersResponse;
import kvproto.pdpb.PDGrpc;
import kvproto.pdpb.TsoRequest;
import kvproto.pdpb.TsoResponse;
import org.jspecify.annotations.Nullable;

/// The part of `pdpb.PD` that a follower serves: member discovery, plus TSO on a new leader that is
/// still loading its state. [NotLeaderInterceptor] rejects all other calls first.
final class FollowerService extends PDGrpc.PDImplBase {
  private final MemberDiscoveryHandler discovery;
  private final Supplier<@Nullable TsoStreamFactory> tsoStreams;

  interface TsoStreamFactory {
    StreamObserver<TsoRequest> open(StreamObserver<TsoResponse> out);
  }

  /// TSO is rejected too while `tsoStreams` gives null.
  FollowerService(
      MemberDiscoveryHandler discovery, Supplier<@Nullable TsoStreamFactory> tsoStreams) {
    this.discovery = discovery;
    this.tsoStreams = tsoStreams;
  }

  /// This service with the interceptor that rejects leader-only calls.
  ServerServiceDefinition withNotLeaderInterceptor(HandoverDelay.Refusals refusals) {
    return ServerInterceptors.intercept(
        this, new NotLeaderInterceptor(() -> tsoStreams.get() != null, refusals));
  }

  @Override
  public StreamObserver<TsoRequest> tso(StreamObserver<TsoResponse> out) {
    var factory = tsoStreams.get();
    if (factory == null) {
      throw Status.UNAVAILABLE.withDescription("not leader").asRuntimeException();
    }
    return factory.open(out);
  }

  @Override
  public void getMembers(GetMembersRequest request, StreamObserver<GetMembersResponse> out) {
    respond(out, discovery::getMembers);
  }

  @Override
  public void getClusterInfo(
      GetClusterInfoRequest request, StreamObserver<GetClusterInfoResponse> out) {
    respond(out, discovery::getClusterInfo);
  }

  static <T> void respond(StreamObserver<T> out, Supplier<T> work) {
    T response;
    try {
      response = work.get();
    } catch (StatusRuntimeException failure) {
      out.onError(failure);
      return;
    }
    out.onNext(response);
    out.onCompleted();
  }
}
