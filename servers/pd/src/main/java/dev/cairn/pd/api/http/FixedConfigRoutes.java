package dev.cairn.pd.api.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.cairn.pd.api.http.HttpApi.JsonResponse;
import java.util.Set;

/// Routes for upstream settings whose value is fixed in Cairn: `/config/pd-server`,
/// `/config/replication-mode` and changes of `/config/cluster-version`. Thread-safe.
record FixedConfigRoutes(String clusterVersion) {
  private static final String MODE = "replication-mode";
  private static final String MAJORITY = "majority";

  /// Upstream's `[pd-server]` keys, which pd-ctl sends without their section.
  private static final Set<String> SERVER_KEYS =
      Set.of(
          "block-safe-point-v1",
          "dashboard-address",
          "enable-gogc-tuner",
          "flow-round-by-digit",
          "gc-tuner-threshold",
          "key-type",
          "max-gap-reset-ts",
          "metric-storage",
          "min-resolved-ts-persistence-interval",
          "runtime-services",
          "server-memory-limit",
          "server-memory-limit-gc-trigger",
          "use-region-storage");

  void register(JsonRouter router) {
    router.get("/config/pd-server", _ -> HttpApi.ok(server()));
    router.get("/config/" + MODE, _ -> HttpApi.ok(replicationMode()));
    router.post("/config/" + MODE, (_, body) -> setReplicationMode(body));
    router.post("/config/cluster-version", (_, body) -> setClusterVersion(body));
  }

  /// Throws [IllegalArgumentException] if the body of `POST /config` has one of [#SERVER_KEYS].
  static void refuseServerKeys(JsonNode body) {
    for (var property : body.properties()) {
      var key = property.getKey();
      if (SERVER_KEYS.contains(key)) {
        throw new IllegalArgumentException(
            "changing "
                + key
                + " is not supported: the [pd-server] settings have no effect in Cairn");
      }
    }
  }

  /// The values that describe what PD does: it merges Regions without regard to tables, does not
  /// round their traffic, and runs no TiDB Dashboard.
  private static ObjectNode server() {
    return JsonNodeFactory.instance
        .objectNode()
        .put("key-type", "raw")
        .put("flow-round-by-digit", 0)
        .put("dashboard-address", "none")
        .put("metric-storage", "");
  }

  private static ObjectNode replicationMode() {
    return JsonNodeFactory.instance.objectNode().put(MODE, MAJORITY);
  }

  private static JsonResponse setReplicationMode(JsonNode body) {
    if (!body.equals(replicationMode())) {
      throw new IllegalArgumentException(
          "a replication mode other than majority is not supported; set replication.mode on the"
              + " stores to replicate across zones");
    }
    return HttpApi.ok("The replication mode is already majority.");
  }

  private JsonResponse setClusterVersion(JsonNode body) {
    if (!body.path("cluster-version").asText().replaceFirst("^v", "").equals(clusterVersion)) {
      throw new IllegalArgumentException(
          "changing the cluster version is not supported: it is always %s, and Cairn enables features by format level; see `cairn ctl format-level`"
              .formatted(clusterVersion));
    }
    return HttpApi.ok("The cluster version is already " + clusterVersion + ".");
  }
}
