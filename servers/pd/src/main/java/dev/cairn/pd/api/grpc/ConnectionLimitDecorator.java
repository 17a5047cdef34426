package dev.cairn.pd.api.grpc;

import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.server.DecoratingHttpServiceFunction;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.cairn.net.access.AccessControl;
import dev.cairn.net.access.Permission;
import dev.cairn.net.access.PermissionTable;
import dev.cairn.net.limit.LimitedPort;
import io.grpc.Status;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Refuses the gRPC calls on a connection for which the port has no lasting place. Discovery and
/// HTTP requests need none, so starting stores, probes and operators get through. Thread-safe.
///
/// @param access null without roles
record ConnectionLimitDecorator(
    LimitedPort port, PermissionTable table, @Nullable AccessControl access)
    implements DecoratingHttpServiceFunction {
  /// Health checks, and what a store calls before the first method that shows it to be a member.
  private static final Set<String> PATHS_WITHOUT_PLACE =
      Set.of(
          "/grpc.health.v1.Health/Check",
          "/grpc.health.v1.Health/Watch",
          "/pdpb.PD/GetMembers",
          "/pdpb.PD/IsBootstrapped",
          "/pdpb.PD/GetStore",
          "/pdpb.PD/GetRegionByID");

  @Override
  public HttpResponse serve(HttpService service, ServiceRequestContext context, HttpRequest request)
      throws Exception {
    var channel = context.log().partial().channel();
    if (!AccessDecorator.isGrpc(context) || PATHS_WITHOUT_PLACE.contains(context.path())) {
      port.touch(channel);
    } else if (!port.admit(channel, () -> isMember(context, request))) {
      return AccessDecorator.refusal(context, Status.Code.UNAVAILABLE, port.refusal());
    }
    return service.serve(context, request);
  }

  /// Without roles, only the method or a follower's header shows that the caller is a member.
  private boolean isMember(ServiceRequestContext context, HttpRequest request) {
    return access == null
        ? request.headers().contains(LeaderForwarder.FORWARDED_BY_HEADER)
            || table.required(AccessDecorator.route(context)) == Permission.MEMBER
        : access.role(access.identify(context.sslSession(), null)).permits(Permission.MEMBER);
  }
}
