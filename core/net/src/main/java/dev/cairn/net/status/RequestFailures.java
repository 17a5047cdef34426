package dev.cairn.net.status;

import dev.cairn.net.access.AccessControl;
import io.grpc.Status;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import kvproto.cairnpb.FailureTotal;
import org.jspecify.annotations.Nullable;

/// Counts the failed requests of one server by type and reason. Thread-safe.
public final class RequestFailures {
  /// The type of a request that has none of its own, such as an HTTP request.
  private static final String OTHER = "other";

  private static final String DENIED = "permission_denied";

  /// What a failure means to an operator.
  public enum Kind {
    /// The server refused the request or could not serve it.
    ERROR,
    /// The client retries by itself, usually at another replica.
    ROUTING,
    /// The request met another transaction.
    CONTENTION;

    private final String label = name().toLowerCase(Locale.ROOT);
  }

  private final Counter failures;
  private final Map<String, String> typesByRoute = new ConcurrentHashMap<>();

  /// Registers the counter, which includes the denials of `access`.
  public RequestFailures(PrometheusRegistry registry, @Nullable AccessControl access) {
    failures =
        Counter.builder()
            .name("cairn_request_failures_total")
            .help("Failed requests by type and reason. The class is error, routing or contention")
            .labelNames("type", "class", "reason")
            .withoutExemplars()
            .register(registry);
    failures.initLabelValues(OTHER, Kind.ERROR.label, DENIED);
    if (access != null) {

      access.onDenial(route -> count(typeOf(route), Kind.ERROR, DENIED));
    }
  }

  /// Gives the denials of a gRPC method their type.
  public void nameRoute(String fullMethodName, String type) {
    typesByRoute.put(fullMethodName, type);
  }

  /// Callers choose the route, so it cannot be a label itself.
  public String typeOf(String route) {
    return typesByRoute.getOrDefault(route, OTHER);
  }

  /// `type` and `reason` must come from fixed sets.
  public void count(String type, Kind kind, String reason) {
    failures.labelValues(type, kind.label, reason).inc();
  }

  /// Counts a request that ended with a gRPC status.
  public void count(String type, Status.Code code) {
    count(type, Kind.ERROR, code.name().toLowerCase(Locale.ROOT));
  }

  /// The totals of one kind, most frequent first.
  public List<FailureTotal> totals(Kind kind) {
    return failures.collect().getDataPoints().stream()
        .filter(point -> point.getValue() > 0 && kind.label.equals(point.getLabels().get("class")))
        .map(point ->
            FailureTotal.newBuilder()
                .setType(point.getLabels().get("type"))
                .setReason(point.getLabels().get("reason"))
                .setIsError(kind == Kind.ERROR)
                .setCount((long) point.getValue())
                .build())
        .sorted(Comparator.comparingLong(FailureTotal::getCount).reversed())
        .toList();
  }
}
