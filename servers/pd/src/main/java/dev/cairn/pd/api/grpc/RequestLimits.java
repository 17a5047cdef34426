package dev.cairn.pd.api.grpc;

import com.fasterxml.jackson.databind.node.TextNode;
import com.linecorp.armeria.common.ExchangeType;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.grpc.GrpcSerializationFormats;
import com.linecorp.armeria.common.util.Exceptions;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.RoutingContext;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import com.linecorp.armeria.server.SimpleDecoratingHttpService;
import com.linecorp.armeria.server.grpc.GrpcService;
import com.linecorp.armeria.server.grpc.GrpcServiceBuilder;
import dev.cairn.net.access.Permission;
import dev.cairn.net.access.PermissionTable;
import dev.cairn.net.recovery.RecoveryApi;
import dev.cairn.pd.api.admission.ResponseRefusedException;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// Applies a [RequestQuota] to every request and response of one port, in place of Armeria's
/// limits, which are the same for all methods and do not add up concurrent requests. Thread-safe.
final class RequestLimits {
  private final Function<ServiceRequestContext, RequestQuota> quotas;

  private RequestLimits(Function<ServiceRequestContext, RequestQuota> quotas) {
    this.quotas = quotas;
  }

  /// Stores and the recovery have a quota of their own, which clients cannot use up.
  static RequestLimits ofClientPort(long heapBytes, PermissionTable permissions) {
    var clients = RequestQuota.forClients(heapBytes);
    var reports = RequestQuota.forReports(heapBytes);
    return new RequestLimits(context -> isReport(context, permissions) ? reports : clients);
  }

  static RequestLimits ofPeerPort(long heapBytes) {
    var peers = RequestQuota.forPeers(heapBytes);
    return new RequestLimits(_ -> peers);
  }

  private static boolean isReport(ServiceRequestContext context, PermissionTable permissions) {
    return context.path().startsWith(RecoveryApi.RECOVERY)
        || permissions.required(AccessDecorator.route(context)) == Permission.MEMBER;
  }

  /// Adds gRPC services under these limits. `decorator` sees each call first.
  void addGrpc(
      ServerBuilder server, GrpcServiceBuilder services, UnaryOperator<HttpService> decorator) {
    var grpc =
        services
            .maxRequestMessageLength(Integer.MAX_VALUE)
            // Setting up JSON as well would add more than a second to every start.
            .supportedSerializationFormats(GrpcSerializationFormats.PROTO)
            .intercept(new UnreadResponseLimit(), new ResponseGate())
            .build();
    Function<HttpService, HttpService> limited =
        service -> decorator.apply(new LimitedGrpcService(service, grpc));
    server.service(grpc, limited);
  }

  private final class LimitedGrpcService extends SimpleDecoratingHttpService {
    private final GrpcService grpc;

    LimitedGrpcService(HttpService service, GrpcService grpc) {
      super(service);
      this.grpc = grpc;
    }

    /// Otherwise Armeria collects a whole unary request before any check, even that of access.
    @Override
    public ExchangeType exchangeType(RoutingContext routing) {
      return super.exchangeType(routing).isResponseStreaming()
          ? ExchangeType.BIDI_STREAMING
          : ExchangeType.REQUEST_STREAMING;
    }

    @Override
    public HttpResponse serve(ServiceRequestContext context, HttpRequest request) throws Exception {
      var method = grpc.methodDefinition(context);
      if (method == null) {
        return unwrap().serve(context, request);
      }
      var gate = new GrpcRequestGate(context, quotas.apply(context), method.getMethodDescriptor());
      return unwrap().serve(context, gate.guard(request));
    }
  }

  /// Decorates every route. A gRPC call that no service of this member takes is either not read, or
  /// streamed to the leader.
  HttpResponse limitHttpBody(
      HttpService service, ServiceRequestContext context, HttpRequest request) throws Exception {
    var quota = quotas.apply(context);
    var reservation = quota.responses().attachTo(context);
    if (AccessDecorator.isGrpc(context)) {
      return service.serve(context, request);
    }
    boolean hasBody = request.isOpen() || !request.isEmpty();
    return service
        .serve(context, hasBody ? new HttpBodyGate(context, quota).guard(request) : request)
        .peekHeaders(headers -> reservation.growTo(headers.contentLength()))
        .recover(cause ->
            switch (Exceptions.peel(cause)) {
              case ResponseRefusedException refused -> httpError(ResponseGate.status(refused));
              case StatusRuntimeException refused -> httpError(refused.getStatus());
              default -> HttpResponse.ofFailure(cause);
            });
  }

  private static HttpResponse httpError(Status status) {
    return HttpResponse.of(
        status.getCode() == Status.Code.RESOURCE_EXHAUSTED
            ? HttpStatus.REQUEST_ENTITY_TOO_LARGE
            : HttpStatus.SERVICE_UNAVAILABLE,
        MediaType.JSON_UTF_8,
        TextNode.valueOf(String.valueOf(status.getDescription())).toString());
  }
}
