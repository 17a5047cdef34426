package dev.cairn.dashboard;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Throwables;
import com.linecorp.armeria.client.ResponseTimeoutException;
import com.linecorp.armeria.client.ResponseTimeoutMode;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.ContentTooLargeException;
import dev.cairn.base.env.Clock;
import dev.cairn.net.json.Json;
import dev.cairn.pd.api.tls.PdTls;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/// Asks a node for `/ready?verbose`, with PD's certificate. Thread-safe.
record ReadinessClient(PdTls tls, Clock clock) implements ReadinessCache.Source {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final int RESPONSE_BYTES_MAX = 256 << 10;
  private static final int CHECKS_MAX = 64;
  private static final int TEXT_LENGTH_MAX = 500;
  private static final Pattern ADDRESS =
      Pattern.compile("(?:[\\w.-]+|\\[[0-9A-Fa-f:.]+]):[0-9]{1,5}");

  /// Checks such as `raft-apply` fail for a moment in a healthy cluster.
  private static final Duration LASTING_AFTER = Duration.ofSeconds(10);

  /// A new PD leader fails this check until the Regions report, which the verdict judges itself.
  private static final String AWAITS_REGIONS_CHECK = "regions";

  private static final String LEADERS_CHECK = "raft-leaders";

  @Override
  public CompletableFuture<NodeReadiness> fetch(String address) {
    try {
      if (ADDRESS.matcher(address).matches()) {
        return tls.http1Client(address)
            .responseTimeout(TIMEOUT)
            .responseTimeoutMode(ResponseTimeoutMode.FROM_START)
            .maxResponseLength(RESPONSE_BYTES_MAX)
            .build()
            .get("/ready?verbose")
            .aggregate()
            .thenApply(this::parse)
            .exceptionally(thrown -> failed(describe(thrown)));
      }
    } catch (IllegalArgumentException e) {
      return CompletableFuture.completedFuture(failed(cut("invalid address: " + e.getMessage())));
    }
    return CompletableFuture.completedFuture(failed(cut("'" + address + "' is not host:port")));
  }

  NodeReadiness parse(AggregatedHttpResponse response) {
    JsonNode report;
    try {
      report = Json.MAPPER.readTree(response.contentUtf8());
    } catch (JsonProcessingException e) {
      return notAReport(response);
    }
    if (!report.path("ready").isBoolean()) {
      return notAReport(response);
    }
    var checks =
        report
            .path("subsystems")
            .valueStream()
            .flatMap(JsonNode::propertyStream)
            .limit(CHECKS_MAX)
            .map(check -> check(check.getKey(), check.getValue()));
    return new NodeReadiness(
        report.path("ready").asBoolean(),
        null,
        clock.wallMillis(),
        checks.toList(),
        report.findPath(LEADERS_CHECK).at("/details/late").asInt());
  }

  private static NodeReadiness.Check check(String name, JsonNode fields) {
    boolean passes = fields.path("ready").asBoolean();
    boolean counts = fields.path("counts").asBoolean();
    var failure = counts ? NodeReadiness.FAIL : NodeReadiness.WARN;
    return new NodeReadiness.Check(
        cut(name),
        passes ? NodeReadiness.OK : failure,
        cut(fields.path("message").asText()),
        !passes && (counts || isLastingProblem(name, fields)));
  }

  /// The cluster works while an advisory check fails. Both times are by the node's own clock.
  private static boolean isLastingProblem(String name, JsonNode fields) {
    long millis = fields.path("last_look_unix_ms").asLong() - fields.path("since_unix_ms").asLong();
    return !fields.path("level").asText().equals("advisory")
        && !name.equals(AWAITS_REGIONS_CHECK)
        && millis >= LASTING_AFTER.toMillis();
  }

  private NodeReadiness notAReport(AggregatedHttpResponse response) {
    return failed("the response (HTTP " + response.status().code() + ") is not a readiness report");
  }

  private NodeReadiness failed(String reason) {
    return new NodeReadiness(null, reason, clock.wallMillis(), List.of(), 0);
  }

  private static String describe(Throwable thrown) {
    var cause = Throwables.getRootCause(thrown);
    return switch (cause) {
      case ResponseTimeoutException _ -> "no response within " + TIMEOUT.toSeconds() + " s";
      case ContentTooLargeException _ -> "the response exceeds " + RESPONSE_BYTES_MAX + " bytes";
      default ->
          cut(
              Wording.plain(
                  Objects.requireNonNullElse(cause.getMessage(), "the connection failed")));
    };
  }

  private static String cut(String text) {
    return text.length() <= TEXT_LENGTH_MAX ? text : text.substring(0, TEXT_LENGTH_MAX) + "...";
  }
}
