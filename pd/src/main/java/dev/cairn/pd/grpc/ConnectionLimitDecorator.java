package dev.cairn.pd.grpc;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.server.DecoratingHttpServiceFunction;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.cairn.net.access.AccessControl;
import dev.cairn.net.access.Permission;
import dev.cairn.net.access.PermissionTable;
import dev.cairn.net.channel.MemberAgent;
import dev.cairn.net.limit.LimitedPort;
import io.grpc.Status;
import io.grpc.health.v1.HealthGrpc;
import org.jspecify.annotations.Nullable;

/// Refuses the gRPC calls on a connection for which the port has no lasting place. Health checks
/// and HTTP requests need none, so probes and operators get through. Thread-safe.
///
/// @param access null without roles
record ConnectionLimitDecorator(
    LimitedPort port, PermissionTable table, @Nullable AccessControl access)
    implements DecoratingHttpServiceFunction {
  private static final String HEALTH_PATH = "/" + HealthGrpc.SERVICE_NAME + "/";

  @Override
  public HttpResponse serve(HttpService service, ServiceRequestContext context, HttpRequest request)
      throws Exception {
    var channel = context.log().partial().channel();
    if (!AccessDecorator.isGrpc(context) || context.path().startsWith(HEALTH_PATH)) {
      port.touch(channel);
    } else if (!port.admit(channel, () -> isMember(context, request))) {
      return AccessDecorator.refusal(context, Status.Code.UNAVAILABLE, port.refusal());
    }
    return service.serve(context, request);
  }

  /// A member of an earlier release sends no user agent, and is known by its method alone.
  private boolean isMember(ServiceRequestContext context, HttpRequest request) {
    var headers = request.headers();
    if (!MemberAgent.matches(headers.get(HttpHeaderNames.USER_AGENT))
        && !headers.contains("pd-forwarded-by")
        && table.required(AccessDecorator.route(context)) != Permission.MEMBER) {
      return false;
    }
    return access == null
        || access.role(access.identify(context.sslSession(), null)).permits(Permission.MEMBER);
  }
}
