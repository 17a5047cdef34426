package dev.cairn.pd.api.http;

import static com.google.common.base.Preconditions.checkArgument;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.cairn.pd.api.admission.MethodLimit;
import dev.cairn.pd.api.admission.MethodLimitRegistry;
import dev.cairn.pd.api.http.HttpApi.JsonResponse;

/// Routes for per-method gRPC rate limits. Upstream's audit log and HTTP rate limits are not
/// supported and are reported as disabled. Thread-safe.
record RateLimitRoutes(MethodLimitRegistry limits) {
  private static final String CONFIG = "/service-middleware/config";
  private static final String ENABLE = "enable-grpc-rate-limit";

  void register(JsonRouter router) {
    router.get(CONFIG, _ -> HttpApi.ok(config()));
    router.post(CONFIG, (_, body) -> setEnabled(body));
    router.post(CONFIG + "/grpc-rate-limit", (_, body) -> updateLimit(body));
    router.post(
        CONFIG + "/rate-limit",
        (_, _) -> {
          throw new IllegalArgumentException(
              "HTTP rate limits are not supported; limit gRPC methods with "
                  + CONFIG
                  + "/grpc-rate-limit");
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
                .put("QPS", limit.qps())
                .put("QPSBurst", limit.burst())
                .put("ConcurrencyLimit", limit.concurrency()));
    return out;
  }

  private JsonResponse setEnabled(JsonNode body) {
    var requested = body.has(ENABLE) ? body.get(ENABLE) : body.get("grpc-rate-limit." + ENABLE);
    if (requested == null || body.size() != 1 || !requested.asText().matches("true|false")) {
      throw new IllegalArgumentException(
          "the audit log and HTTP rate limits are not supported here (see security.audit-log-path);"
              + " the only supported setting is {\""
              + ENABLE
              + "\": \"true\"} or \"false\"");
    }
    limits.setEnabled(Boolean.parseBoolean(requested.asText()));
    return HttpApi.ok("The service-middleware config is updated.");
  }

  /// Updates the fields of a limit that the body contains and keeps the others.
  private JsonResponse updateLimit(JsonNode body) {
    var method = body.path("label").asText();
    checkArgument(!method.isEmpty(), "The label is empty.");
    checkArgument(limits.hasMethod(method), "There is no label matched.");
    var qps = body.path("qps");
    var concurrency = body.path("concurrency");
    if (!qps.isNumber() && !concurrency.isNumber()) {
      return HttpApi.ok("gRPC limiter is not changed.");
    }
    var before = limits.all().getOrDefault(method, MethodLimit.NONE);
    // Tools also remove a limit by sending a negative value.
    var limit =
        new MethodLimit(
            qps.isNumber() ? Math.max(0, qps.asDouble()) : before.qps(),
            concurrency.isNumber() ? Math.max(0, concurrency.asLong()) : before.concurrency());
    limits.setLimit(method, limit);
    return HttpApi.ok(
        limit.equals(MethodLimit.NONE) ? "gRPC limiter is deleted." : "gRPC limiter is updated.");
  }
}
