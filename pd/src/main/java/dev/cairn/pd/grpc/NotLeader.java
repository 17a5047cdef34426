package dev.cairn.pd.grpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.Set;
import kvproto.pdpb.PDGrpc;

/// Rejects leader-only RPCs on a follower. Clients match the text and then look up the leader.
final class NotLeader implements ServerInterceptor {
  private static final Set<String> ANSWERED =
      Set.of(
          PDGrpc.getGetMembersMethod().getFullMethodName(),
          PDGrpc.getGetClusterInfoMethod().getFullMethodName());
  private static final String TIMESTAMPS = PDGrpc.getTsoMethod().getFullMethodName();

  private final boolean givesTimestamps;

  NotLeader(boolean givesTimestamps) {
    this.givesTimestamps = givesTimestamps;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    var method = call.getMethodDescriptor().getFullMethodName();
    if (ANSWERED.contains(method) || (givesTimestamps && method.equals(TIMESTAMPS))) {
      return next.startCall(call, headers);
    }
    call.close(Status.UNAVAILABLE.withDescription("not leader"), new Metadata());
    return new ServerCall.Listener<>() {};
  }
}
