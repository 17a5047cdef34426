package dev.cairn.server.grpc;

import dev.cairn.net.access.AccessControl;
import dev.cairn.net.access.Permission;
import dev.cairn.net.limit.LimitedPort;
import dev.cairn.server.grpc.access.StorePermissions;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.health.v1.HealthGrpc;
import kvproto.logbackuppb.LogBackupGrpc;
import org.jspecify.annotations.Nullable;

/// Refuses the calls on a connection for which the port has no lasting place. Probes need none.
/// Thread-safe.
///
/// @param access null without roles
record ConnectionLimitInterceptor(
    LimitedPort port, ConnectionTracker connections, @Nullable AccessControl access)
    implements ServerInterceptor {
  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    var channel = connections.channel(call.getAttributes());
    if (isProbe(call.getMethodDescriptor())) {
      port.touch(channel);
    } else if (!port.admit(channel, () -> isMember(call))) {
      call.close(Status.UNAVAILABLE.withDescription(port.refusal()), new Metadata());
      connections.resetRespondedStreams(call.getAttributes());
      return new ServerCall.Listener<>() {};
    }
    return next.startCall(call, headers);
  }

  /// A health check, or the call with which PD verifies a store for log backup.
  private static boolean isProbe(MethodDescriptor<?, ?> method) {
    return HealthGrpc.SERVICE_NAME.equals(method.getServiceName())
        || method
            .getFullMethodName()
            .equals(LogBackupGrpc.getGetLastFlushTSOfRegionMethod().getFullMethodName());
  }

  /// Without roles, only the method shows that the caller is a member.
  private boolean isMember(ServerCall<?, ?> call) {
    if (access == null) {
      var route = call.getMethodDescriptor().getFullMethodName();
      return StorePermissions.isForMembers(route);
    }
    var session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
    return access.role(access.identify(session, null)).permits(Permission.MEMBER);
  }
}
