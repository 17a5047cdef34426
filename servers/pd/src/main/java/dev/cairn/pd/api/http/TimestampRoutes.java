package dev.cairn.pd.api.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.linecorp.armeria.common.HttpStatus;
import dev.cairn.pd.api.http.HttpApi.JsonResponse;
import dev.cairn.pd.service.tso.TsoAllocator;

/// `POST /admin/reset-ts` with `{"tso": "…"}`, which restore tools send so that later timestamps
/// exceed those in the backup. With `"force-use-larger": true` it may be more than a day ahead.
/// Thread-safe.
record TimestampRoutes(TsoAllocator oracle) {
  void register(JsonRouter router) {
    router.post("/admin/reset-ts", (_, body) -> resetTs(body));
  }

  private JsonResponse resetTs(JsonNode body) {
    var tso = body.path("tso").asText();
    if (!tso.matches("[0-9]{1,19}")) {
      throw new IllegalArgumentException("tso must be a timestamp like \"466616425646915585\"");
    }
    var force = body.path("force-use-larger");
    if (!force.isMissingNode() && !force.isBoolean()) {
      throw new IllegalArgumentException("force-use-larger must be true or false, not " + force);
    }
    // Tools take 403 to mean that no reset is needed.
    return oracle
        .resetTimestamp(Long.parseUnsignedLong(tso), force.asBoolean())
        .map(reason -> HttpApi.error(HttpStatus.FORBIDDEN, reason))
        .orElseGet(() -> HttpApi.ok("Reset ts successfully."));
  }
}
