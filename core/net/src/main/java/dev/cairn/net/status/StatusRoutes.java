package dev.cairn.net.status;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import io.prometheus.metrics.config.EscapingScheme;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/// The routes that every server process has.
public final class StatusRoutes {
  private static final PrometheusTextFormatWriter TEXT_FORMAT = PrometheusTextFormatWriter.create();

  private StatusRoutes() {}

  /// `/status`: always 200 with an empty body.
  public static StatusRoute status() {
    return new StatusRoute("/status", _ -> StatusReply.empty()).known();
  }

  /// `/metrics`: everything in `registry` in the Prometheus text format.
  public static StatusRoute metrics(PrometheusRegistry registry) {
    return new StatusRoute("/metrics", _ -> scrape(registry));
  }

  /// `/config`: the effective configuration as JSON, rendered for each request.
  public static StatusRoute config(Supplier<String> document) {
    return new StatusRoute("/config", _ -> StatusReply.json(document.get()));
  }

  /// A route that returns a record as JSON, with its components' names in snake case.
  public static StatusRoute json(String path, Function<String, Record> byQuery) {
    return new StatusRoute(
        path,
        query -> {
          var mapper =
              new ObjectMapper().setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE);
          return StatusReply.json(mapper.valueToTree(byQuery.apply(query)).toString());
        });
  }

  /// `/livez`: 503 means that only a restart can help. `reasons` returns one sentence per problem,
  /// or none if the process is live. It must not block or depend on another process, which a
  /// restart would not fix.
  public static StatusRoute live(Supplier<List<String>> reasons) {
    return new StatusRoute("/livez", _ -> livenessReply(reasons.get())).known();
  }

  private static StatusReply livenessReply(List<String> reasons) {
    return reasons.isEmpty()
        ? StatusReply.text(200, "ok\n")
        : StatusReply.text(503, String.join("\n", reasons) + "\n");
  }

  private static StatusReply scrape(PrometheusRegistry registry) {
    var body = new ByteArrayOutputStream();
    try {
      TEXT_FORMAT.write(body, registry.scrape(), EscapingScheme.DEFAULT);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot serialize the metrics", e);
    }
    return new StatusReply(
        200, TEXT_FORMAT.getContentType(), body.toString(StandardCharsets.UTF_8));
  }
}
