package dev.cairn.pd.api.grpc;

import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import com.linecorp.armeria.server.SimpleDecoratingHttpService;
import dev.cairn.base.env.Clock;
import dev.cairn.net.access.AccessControl;
import dev.cairn.net.status.RequestFailures;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.Map;
import java.util.stream.Collectors;
import kvproto.pdpb.PDGrpc;
import org.jspecify.annotations.Nullable;

/// Records the latency of PD's unary RPCs under upstream's metric name, and their failures. Streams
/// such as TSO are excluded. Thread-safe.
public final class RpcLatencyMetrics {
  private static final double FIRST_BUCKET_SECONDS = 0.00005;
  private static final int BUCKETS = 20;
  private static final double NANOS_PER_SECOND = 1e9;

  /// Method names by request path.
  private static final Map<String, String> METHODS =
      PDGrpc.getServiceDescriptor().getMethods().stream()
          .filter(method -> method.getType() == MethodType.UNARY)
          .collect(
              Collectors.toUnmodifiableMap(
                  method -> "/" + method.getFullMethodName(),
                  method -> String.valueOf(method.getBareMethodName())));

  private final Clock clock;
  private final Histogram histogram;
  private final RequestFailures failures;

  public RpcLatencyMetrics(
      PrometheusRegistry registry, Clock clock, @Nullable AccessControl access) {
    this.clock = clock;
    this.failures = new RequestFailures(registry, access);
    PDGrpc.getServiceDescriptor()
        .getMethods()
        .forEach(method ->
            failures.nameRoute(
                method.getFullMethodName(), String.valueOf(method.getBareMethodName())));
    this.histogram =
        Histogram.builder()
            .name("grpc_server_handling_seconds")
            .help("Time from the arrival of a unary RPC at PD to its response")
            .labelNames("grpc_method")
            .withoutExemplars()
            .classicOnly()
            .classicExponentialUpperBounds(FIRST_BUCKET_SECONDS, 2, BUCKETS)
            .register(registry);
  }

  HttpService decorate(HttpService service) {
    return new TimingDecorator(service);
  }

  private final class TimingDecorator extends SimpleDecoratingHttpService {
    TimingDecorator(HttpService service) {
      super(service);
    }

    @Override
    public HttpResponse serve(ServiceRequestContext context, HttpRequest request) throws Exception {
      var method = METHODS.get(context.path());
      if (method == null) {
        return unwrap().serve(context, request);
      }
      long startNanos = clock.monotonicNanos();
      var response = unwrap().serve(context, request);
      var _ =
          context
              .log()
              .whenComplete()
              .thenAccept(log -> {
                var code = AccessDecorator.grpcStatus(log);
                if (code != null && code != Status.Code.OK) {
                  failures.count(method, code);
                }
              });
      var time = histogram.labelValues(method);
      var _ =
          response
              .whenComplete()
              .handle((_, _) -> {
                time.observe((clock.monotonicNanos() - startNanos) / NANOS_PER_SECOND);
                return null;
              });
      return response;
    }
  }
}
