package dev.cairn.http;

import com.fasterxml.jackson.databind.JsonNode;
import dev.cairn.http.wire.ApiError;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.function.Supplier;

/// The metrics of the HTTP server. Thread-safe.
public final class HttpMetrics {
  private final Histogram durations;
  private final Counter errors;

  public HttpMetrics(PrometheusRegistry registry) {
    durations =
        Histogram.builder()
            .name("cairn_http_request_duration_seconds")
            .help("Time to execute a POST request, from its whole body to its result or error")
            .labelNames("route")
            .classicOnly()
            .classicExponentialUpperBounds(0.000_25, 2, 17)
            .withoutExemplars()
            .register(registry);
    errors =
        Counter.builder()
            .name("cairn_http_errors_total")
            .help("Responses with another status than 200")
            .labelNames("error")
            .withoutExemplars()
            .register(registry);
    for (var error : ApiError.values()) {
      errors.initLabelValues(error.code());
    }
  }

  JsonNode time(String route, Supplier<JsonNode> request) {
    return durations.labelValues(route).time(request);
  }

  void count(ApiError error) {
    errors.labelValues(error.code()).inc();
  }
}
