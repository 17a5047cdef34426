package dev.cairn.pd.api.grpc;

import com.linecorp.armeria.server.ServiceRequestContext;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.Set;
import java.util.function.BooleanSupplier;
import kvproto.pdpb.PDGrpc;

/// Rejects leader-only RPCs on a follower. Clients match the text and then look up the leader.
record NotLeaderInterceptor(BooleanSupplier servesTso, HandoverDelay.Refusals refusals)
    implements ServerInterceptor {
  private static final Set<String> FOLLOWER_METHODS =
      Set.of(
          PDGrpc.getGetMembersMethod().getFullMethodName(),
          PDGrpc.getGetClusterInfoMethod().getFullMethodName());
  private static final String TSO_METHOD = PDGrpc.getTsoMethod().getFullMethodName();

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    var method = call.getMethodDescriptor().getFullMethodName();
    BooleanSupplier isServed =
        () ->
            FOLLOWER_METHODS.contains(method)
                || (method.equals(TSO_METHOD) && servesTso.getAsBoolean());
    if (isServed.getAsBoolean()) {
      return next.startCall(call, headers);
    }
    refusals.run(
        () -> {
          if (!call.isCancelled()) {
            call.close(Status.UNAVAILABLE.withDescription("not leader"), new Metadata());
          }
        },
        isServed,
        ServiceRequestContext.current().eventLoop());
    return new ServerCall.Listener<>() {};
  }
}
