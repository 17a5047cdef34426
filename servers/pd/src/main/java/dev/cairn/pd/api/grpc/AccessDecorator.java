package dev.cairn.pd.api.grpc;

import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.common.grpc.protocol.GrpcHeaderNames;
import com.linecorp.armeria.common.grpc.protocol.StatusMessageEscaper;
import com.linecorp.armeria.common.logging.RequestLog;
import com.linecorp.armeria.server.DecoratingHttpServiceFunction;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.cairn.net.access.AccessControl;
import dev.cairn.net.access.Caller;
import dev.cairn.net.access.CertificateNames;
import dev.cairn.net.access.Permission;
import dev.cairn.net.access.PermissionTable;
import io.grpc.Status;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Authorizes every request to a port with mutual TLS. It runs before a follower forwards a
/// request, because the leader then sees only a member. Thread-safe.
///
/// @param access null without roles, when any certificate may do anything
record AccessDecorator(PermissionTable table, @Nullable AccessControl access)
    implements DecoratingHttpServiceFunction {
  private static final Pattern GRPC_PATH = Pattern.compile("/\\w+\\.[\\w.]+/\\w+");

  /// The rest of such a path is a user's key, which must not reach the audit log.
  private static final String KEY_PATH = "/region/key/";

  @Override
  public HttpResponse serve(HttpService service, ServiceRequestContext context, HttpRequest request)
      throws Exception {
    if (CertificateNames.peerCertificate(context.sslSession()) == null) {
      return serveAnonymous(service, context, request);
    }
    if (access == null) {
      return service.serve(context, request);
    }
    var route = route(context);
    var required = table.required(route);
    var caller = access.identify(context.sslSession(), context.remoteAddress());
    var role = access.role(caller);
    if (!role.permits(required)) {
      return refusal(context, Status.Code.PERMISSION_DENIED, access.deny(caller, route, required));
    }
    if (PdPermissions.ETCD_READS.contains(route) && !role.permits(Permission.INSPECT)) {
      return service.serve(context, restrictEtcdRead(access, caller, context, request));
    }
    if (required == Permission.ADMIN) {
      var _ =
          context.log().whenComplete().thenAccept(log -> access.audit(caller, route, result(log)));
    }
    return service.serve(context, request);
  }

  /// Has the leader's [EtcdReadInterceptor] check the keys, and audits its denial here.
  private static HttpRequest restrictEtcdRead(
      AccessControl access, Caller caller, ServiceRequestContext context, HttpRequest request) {
    var route = route(context);
    var denial = AccessControl.denial(caller, route + " of these keys", Permission.INSPECT);
    var restricted =
        request.withHeaders(
            request.headers().toBuilder()
                .set(EtcdReadInterceptor.DENIAL_HEADER, StatusMessageEscaper.escape(denial)));
    context.updateRequest(restricted);
    var _ =
        context
            .log()
            .whenComplete()
            .thenAccept(log -> {
              if (grpcStatus(log) == Status.Code.PERMISSION_DENIED) {
                var _ = access.deny(caller, route, Permission.INSPECT);
              }
            });
    return restricted;
  }

  private HttpResponse serveAnonymous(
      HttpService service, ServiceRequestContext context, HttpRequest request) throws Exception {
    var route = route(context);
    var required = table.required(route);
    // The port has no idle timeout.
    var _ = context.initiateConnectionShutdown();
    if (required == Permission.PUBLIC) {
      return service.serve(context, request);
    }
    if (access != null) {
      var _ = access.deny(access.identify(null, context.remoteAddress()), route, required);
    }
    return refusal(context, Status.Code.UNAUTHENTICATED, "PD requires a client certificate");
  }

  static boolean isGrpc(ServiceRequestContext context) {
    return GRPC_PATH.matcher(context.path()).matches();
  }

  static String route(ServiceRequestContext context) {
    var path = context.path();
    if (isGrpc(context)) {
      return path.substring(1);
    }
    int key = path.indexOf(KEY_PATH);
    return PermissionTable.httpRoute(
        context.method().name(), key < 0 ? path : path.substring(0, key + KEY_PATH.length()));
  }

  static HttpResponse refusal(ServiceRequestContext context, Status.Code code, String text) {
    if (!isGrpc(context)) {
      return HttpResponse.of(HttpStatus.FORBIDDEN, MediaType.PLAIN_TEXT_UTF_8, text + "\n");
    }
    return HttpResponse.of(
        ResponseHeaders.builder(HttpStatus.OK)
            .endOfStream(true)
            .contentType(MediaType.create("application", "grpc"))
            .addInt(GrpcHeaderNames.GRPC_STATUS, code.value())
            .add(GrpcHeaderNames.GRPC_MESSAGE, StatusMessageEscaper.escape(text))
            .build());
  }

  /// The gRPC status if there is one, else the HTTP status.
  private static String result(RequestLog log) {
    var code = grpcStatus(log);
    return code == null ? log.responseStatus().codeAsText() : code.name();
  }

  static Status.@Nullable Code grpcStatus(RequestLog log) {
    var code = log.responseTrailers().getInt(GrpcHeaderNames.GRPC_STATUS);
    if (code == null) {
      code = log.responseHeaders().getInt(GrpcHeaderNames.GRPC_STATUS);
    }
    return code == null ? null : Status.fromCodeValue(code).getCode();
  }
}
