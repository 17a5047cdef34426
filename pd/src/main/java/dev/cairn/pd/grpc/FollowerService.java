package dev.cairn.pd.grpc;

import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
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
/// still loading its state. [NotLeader] rejects all other calls first.
final class FollowerService extends PDGrpc.PDImplBase {
  private final Introduction introduction;
  private final @Nullable Timestamps timestamps;

  interface Timestamps {
    StreamObserver<TsoRequest> on(StreamObserver<TsoResponse> out);
  }

  /// TSO is rejected too if `timestamps` is null.
  FollowerService(Introduction introduction, @Nullable Timestamps timestamps) {
    this.introduction = introduction;
    this.timestamps = timestamps;
  }

  /// This service with the interceptor that rejects leader-only calls.
  ServerServiceDefinition guarded() {
    return ServerInterceptors.intercept(this, new NotLeader(timestamps != null));
  }

  @Override
  public StreamObserver<TsoRequest> tso(StreamObserver<TsoResponse> out) {
    return timestamps == null ? super.tso(out) : timestamps.on(out);
  }

  @Override
  public void getMembers(GetMembersRequest request, StreamObserver<GetMembersResponse> out) {
    answer(out, introduction::members);
  }

  @Override
  public void getClusterInfo(
      GetClusterInfoRequest request, StreamObserver<GetClusterInfoResponse> out) {
    answer(out, introduction::info);
  }

  static <T> void answer(StreamObserver<T> out, Supplier<T> work) {
    T answer;
    try {
      answer = work.get();
    } catch (StatusRuntimeException refused) {
      out.onError(refused);
      return;
    }
    out.onNext(answer);
    out.onCompleted();
  }
}
