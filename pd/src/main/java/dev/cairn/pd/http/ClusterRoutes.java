package dev.cairn.pd.http;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.cairn.base.bytes.Key;
import dev.cairn.pd.driver.Driver;
import dev.cairn.pd.http.HttpApi.Answer;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Routes for the cluster's id, bootstrap status and min resolved ts. Thread-safe.
final class ClusterRoutes {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  /// Go's zero time, which upstream reports for an unset time.
  private static final String NEVER = "0001-01-01T00:00:00Z";

  private static final String BY_STORE = "stores_min_resolved_ts";

  private final Driver driver;
  private final Shapes shapes;

  ClusterRoutes(Driver driver, Shapes shapes) {
    this.driver = driver;
    this.shapes = shapes;
  }

  void add(JsonDoor door) {
    door.get("/cluster", _ -> cluster());
    door.get("/cluster/status", _ -> status());
    door.get("/min-resolved-ts", ctx -> minResolved(ctx.queryParams().get("scope")));
    door.get("/min-resolved-ts/{store}", ctx -> minResolved("" + HttpApi.number(ctx, "store")));
  }

  private Answer cluster() {
    return HttpApi.ok(
        NODES
            .objectNode()
            .put("id", shapes.clusterId())
            .put("max_peer_count", driver.maxReplicas()));
  }

  private Answer status() {
    long begun = driver.withCluster(cluster -> cluster.bootstrappedMillis());
    return HttpApi.ok(
        NODES
            .objectNode()
            .put("raft_bootstrap_time", begun == 0 ? NEVER : Shapes.time(begun))
            .put("is_initialized", isReplicated())
            .put("replication_status", ""));
  }

  /// Whether the first Region has all its replicas or has been split.
  private boolean isReplicated() {
    var first = driver.regionOf(Key.EMPTY);
    return driver.regionCount() > 1
        || (first != null
            && first.voters().size() >= driver.maxReplicas()
            && first.pendingPeers().isEmpty());
  }

  /// The min resolved ts of the comma-separated stores in `scope`, or of all stores if it is absent
  /// or `cluster`. With a scope, the response also lists each store's value.
  private Answer minResolved(@Nullable String scope) {
    boolean isListed = scope != null && !scope.isEmpty();
    var wanted = scope == null ? List.<String>of() : List.of(scope.split(","));
    boolean isOfAll = !isListed || wanted.contains("cluster");
    var resolved = new TreeMap<>(driver.resolved());
    resolved.keySet().removeIf(store -> !isOfAll && !wanted.contains(Long.toString(store)));
    long least = resolved.values().stream().mapToLong(one -> one).min().orElse(0);
    var out =
        NODES
            .objectNode()
            .put("is_real_time", true)
            .put("min_resolved_ts", least)
            .put("persist_interval", "1s");
    if (isListed) {
      var listed = out.putObject(BY_STORE);
      resolved.forEach((store, timestamp) -> listed.put(Long.toString(store), timestamp));
    } else {
      out.putNull(BY_STORE);
    }
    return HttpApi.ok(out);
  }
}
