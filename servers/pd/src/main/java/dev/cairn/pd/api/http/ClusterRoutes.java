package dev.cairn.pd.api.http;

import dev.cairn.base.bytes.Key;
import dev.cairn.net.pdapi.ClusterResponse;
import dev.cairn.pd.api.http.HttpApi.JsonResponse;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Routes for the cluster's id, bootstrap status and min resolved ts. Thread-safe.
record ClusterRoutes(PlacementDriver driver, ApiJson apiJson) {
  void register(JsonRouter router) {
    router.get("/cluster", _ -> cluster());
    router.get("/cluster/status", _ -> status());
    router.get("/min-resolved-ts", ctx -> minResolved(ctx.queryParams().get("scope")));
    router.get(
        "/min-resolved-ts/{store}", ctx -> minResolved("" + HttpApi.longPathParam(ctx, "store")));
  }

  private JsonResponse cluster() {
    return HttpApi.ok(new ClusterResponse(apiJson.clusterId(), driver.maxReplicas()));
  }

  private JsonResponse status() {
    long millis = driver.withCluster(cluster -> cluster.bootstrappedMillis());
    var time = millis == 0 ? ClusterResponse.Status.ZERO_TIME : ApiJson.formatTime(millis);
    return HttpApi.ok(new ClusterResponse.Status(time, isReplicated(), ""));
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
  /// or `cluster`. With a scope, the response also lists each store's value. Stores without leaders
  /// may be down, so they are listed only if named, and count only if no other is.
  private JsonResponse minResolved(@Nullable String scope) {
    boolean hasScope = scope != null && !scope.isEmpty();
    var requested = scope == null ? List.<String>of() : List.of(scope.split(","));
    boolean allStores = !hasScope || requested.contains("cluster");
    var resolved = new TreeMap<>(driver.minResolvedTs());
    resolved.keySet().removeIf(store -> !allStores && !requested.contains(Long.toString(store)));
    var named = new TreeMap<>(driver.reportedMinResolvedTs());
    named.keySet().removeIf(store -> !requested.contains(Long.toString(store)));
    long min =
        (resolved.isEmpty() ? named : resolved).values().stream().min(Long::compare).orElse(0L);
    named.forEach(resolved::putIfAbsent);
    return HttpApi.ok(
        new ClusterResponse.MinResolvedTs(true, min, "1s", hasScope ? resolved : null));
  }
}
