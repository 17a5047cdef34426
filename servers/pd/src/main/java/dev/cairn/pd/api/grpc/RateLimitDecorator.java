package dev.cairn.pd.api.grpc;

import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.common.grpc.GrpcSerializationFormats;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import com.linecorp.armeria.server.SimpleDecoratingHttpService;
import dev.cairn.base.env.Clock;
import dev.cairn.pd.api.admission.EventLoopLoadShedder;
import dev.cairn.pd.api.admission.MethodLimitRegistry;
import dev.cairn.pd.api.admission.ShedQueries;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kvproto.pdpb.PDGrpc;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Rejects calls before they are decoded: queries under overload, and calls over a configured
/// limit. TiKV clients back off and retry on RESOURCE_EXHAUSTED.
///
/// Clients are identified by connection, as each has one whatever name it reports.
final class RateLimitDecorator extends SimpleDecoratingHttpService {
  private static final Logger log = LoggerFactory.getLogger(RateLimitDecorator.class);
  private static final long LOG_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

  /// Upstream PD's text; clients check the status code.
  static final String RATE_LIMIT_MESSAGE = "[PD:server:ErrRateLimitExceeded]rate limit exceeded";

  /// Queries that can be retried later. Other calls, such as TSO, heartbeats, splits and member
  /// discovery, are never shed.
  private static final Set<String> SHEDDABLE_PATHS =
      Stream.<MethodDescriptor<?, ?>>of(
              PDGrpc.getGetRegionMethod(),
              PDGrpc.getGetPrevRegionMethod(),
              PDGrpc.getGetRegionByIDMethod(),
              PDGrpc.getScanRegionsMethod(),
              PDGrpc.getBatchScanRegionsMethod(),
              PDGrpc.getGetStoreMethod(),
              PDGrpc.getGetAllStoresMethod(),
              PDGrpc.getGetOperatorMethod(),
              PDGrpc.getGetClusterConfigMethod())
          .map(method -> "/" + method.getFullMethodName())
          .collect(Collectors.toUnmodifiableSet());

  private final MethodLimitRegistry limits;
  private final ShedQueries shed;
  private final Clock clock;
  private final ThreadLocal<EventLoopLoadShedder> shedders;
  private final AtomicLong lastLogNanos;

  private record ClientKey(InetSocketAddress connection, String path) {}

  RateLimitDecorator(
      HttpService service, MethodLimitRegistry limits, ShedQueries shed, Clock clock) {
    super(service);
    this.limits = limits;
    this.shed = shed;
    this.clock = clock;
    this.shedders =
        ThreadLocal.withInitial(() ->
            new EventLoopLoadShedder(
                clock, ServiceRequestContext.current().eventLoop().withoutContext()));
    this.lastLogNanos = new AtomicLong(clock.monotonicNanos() - LOG_INTERVAL_NANOS);
  }

  @Override
  public HttpResponse serve(ServiceRequestContext context, HttpRequest request) throws Exception {
    var path = context.path();
    if (SHEDDABLE_PATHS.contains(path)
        && !shedders.get().tryAdmit(new ClientKey(context.remoteAddress(), path))) {
      shed.record();
      logOverload(context);
      return rejection();
    }
    var limiter = limits.limiter(path.substring(path.lastIndexOf('/') + 1));
    if (limiter == null) {
      return unwrap().serve(context, request);
    }
    if (!limiter.tryAcquire()) {
      return rejection();
    }
    var response = unwrap().serve(context, request);
    var _ =
        response
            .whenComplete()
            .handle((_, _) -> {
              limiter.release();
              return null;
            });
    return response;
  }

  private static HttpResponse rejection() {
    return HttpResponse.of(
        ResponseHeaders.builder(HttpStatus.OK)
            .contentType(GrpcSerializationFormats.PROTO.mediaType())
            .addInt("grpc-status", Status.Code.RESOURCE_EXHAUSTED.value())
            .add("grpc-message", RATE_LIMIT_MESSAGE)
            .build());
  }

  /// Logs at most once a minute.
  private void logOverload(ServiceRequestContext context) {
    long last = lastLogNanos.get();
    long now = clock.monotonicNanos();
    if (now - last >= LOG_INTERVAL_NANOS && lastLogNanos.compareAndSet(last, now)) {
      log.atWarn()
          .addKeyValue("method", context.path())
          .addKeyValue("client", context.remoteAddress())
          .log(
              "PD is overloaded; rejecting queries with RESOURCE_EXHAUSTED so that clients back off and retry");
    }
  }
}
