package dev.cairn.pd.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.cairn.pd.admission.MethodLimit;
import dev.cairn.pd.admission.MethodLimits;
import dev.cairn.pd.http.HttpApi.Answer;

/// Routes for per-method gRPC rate limits. Upstream's audit log and HTTP rate limits are not
/// supported and are reported as disabled. Thread-safe.
final class LimitRoutes {
  private static final String CONFIG = "/service-middleware/config";
  private static final String ENABLE = "enable-grpc-rate-limit";

  private final MethodLimits limits;

  LimitRoutes(MethodLimits limits) {
    this.limits = limits;
  }

  void add(JsonDoor door) {
    door.get(CONFIG, _ -> HttpApi.ok(config()));
    door.post(CONFIG, (_, sent) -> enable(sent));
    door.post(CONFIG + "/grpc-rate-limit", (_, sent) -> limit(sent));
    door.post(
        CONFIG + "/rate-limit",
        (_, _) -> {
          throw new IllegalArgumentException(
              "only gRPC methods can be rate limited; use " + CONFIG + "/grpc-rate-limit");
        });
  }

  private ObjectNode config() {
    var out = JsonNodeFactory.instance.objectNode();
    out.putObject("audit").put("enable-audit", "false");
    out.putObject("rate-limit").put("enable-rate-limit", "false").putObject("limiter-config");
    var methods =
        out.putObject("grpc-rate-limit")
            .put(ENABLE, String.valueOf(limits.isEnabled()))
            .putObject("grpc-limiter-config");
    limits
        .all()
        .forEach((method, limit) ->
            methods
                .putObject(method)
                .put("QPS", limit.perSecond())
                .put("QPSBurst", limit.burst())
                .put("ConcurrencyLimit", limit.underWay()));
    return out;
  }

  private Answer enable(JsonNode sent) {
    var wanted = sent.has(ENABLE) ? sent.get(ENABLE) : sent.get("grpc-rate-limit." + ENABLE);
    if (wanted == null || sent.size() != 1 || !wanted.asText().matches("true|false")) {
      throw new IllegalArgumentException(
          "the only supported setting is {\"" + ENABLE + "\": \"true\"} or \"false\"");
    }
    limits.enable(Boolean.parseBoolean(wanted.asText()));
    return HttpApi.ok(TextNode.valueOf("The service-middleware config is updated."));
  }

  /// Updates the fields of a limit that the body contains and keeps the others.
  private Answer limit(JsonNode sent) {
    var method = sent.path("label").asText();
    if (method.isEmpty()) {
      throw new IllegalArgumentException("The label is empty.");
    }
    if (!limits.knows(method)) {
      throw new IllegalArgumentException("There is no label matched.");
    }
    var qps = sent.path("qps");
    var concurrency = sent.path("concurrency");
    if (!qps.isNumber() && !concurrency.isNumber()) {
      return HttpApi.ok(TextNode.valueOf("gRPC limiter is not changed."));
    }
    var before = limits.all().getOrDefault(method, MethodLimit.NONE);
    // Tools also remove a limit by sending a negative value.
    var limit =
        new MethodLimit(
            qps.isNumber() ? Math.max(0, qps.asDouble()) : before.perSecond(),
            concurrency.isNumber() ? Math.max(0, concurrency.asLong()) : before.underWay());
    limits.limit(method, limit);
    return HttpApi.ok(
        TextNode.valueOf(
            limit.equals(MethodLimit.NONE)
                ? "gRPC limiter is deleted."
                : "gRPC limiter is updated."));
  }
}
