package dev.cairn.pd.feature.gc;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.linecorp.armeria.common.HttpStatus;
import dev.cairn.base.env.Clock;
import dev.cairn.net.pdapi.GcResponse;
import dev.cairn.pd.api.http.HttpApi;
import dev.cairn.pd.api.http.HttpApi.JsonResponse;
import dev.cairn.pd.api.http.JsonRouter;
import dev.cairn.pd.metadata.recovery.RecoveryHold;
import dev.cairn.pd.service.keyspace.KeyspaceException;
import dev.cairn.pd.service.safepoint.GcBarrier;
import dev.cairn.pd.service.safepoint.GcScope;
import dev.cairn.pd.service.safepoint.GcStateManager;
import dev.cairn.rpc.placement.FeedTotals;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lets an operator remove GC barriers. Thread-safe.
///
/// - `POST /gc/remove-barrier` with `{"id": ...}` removes the cluster scope's barrier and the
///   global one of that id, or with a `"keyspace"` name the barrier of that keyspace's scope.
/// - `GET /gc/safepoint` and `DELETE /gc/safepoint/{service_id}` are upstream's routes. They cover
///   the cluster scope, and deleting succeeds if there is no such barrier. It refuses the hold of a
///   standby.
record GcBarrierRoutes(GcStateManager states, Clock clock) {
  private static final Logger log = LoggerFactory.getLogger(GcBarrierRoutes.class);

  /// The global barriers that PD itself holds, and how each is released.
  private static final Map<String, String> PROTECTED =
      Map.of(
          GcStateManager.LOG_BACKUP,
          "it keeps the changes that the log backup has not saved yet; `cairn log stop` ends the"
              + " backup and removes it",
          RecoveryHold.BARRIER,
          "it stops GC since PD was recovered; `cairn pd-recover --resume` removes it");

  void register(JsonRouter router) {
    router.post("/gc/remove-barrier", (_, body) -> remove(body));
    router.get("/gc/safepoint", _ -> listServices());
    router.delete(
        "/gc/safepoint/:service_id",
        context -> deleteService(String.valueOf(context.pathParam("service_id"))));
  }

  private JsonResponse listServices() {
    var state = states.state(GcScope.CLUSTER);
    long nowSeconds = TimeUnit.MILLISECONDS.toSeconds(clock.wallMillis());
    var out = JsonNodeFactory.instance.objectNode();
    var services = out.putArray("service_gc_safe_points");
    for (var barrier : state.barriers()) {
      long ttl = barrier.ttlSeconds();
      services
          .addObject()
          .put("service_id", barrier.id())
          .put("expired_at", ttl == GcBarrier.FOREVER ? ttl : nowSeconds + ttl)
          .put("safe_point", GcRoutes.unsigned(barrier.timestamp()));
    }
    state.barriers().stream()
        .map(GcBarrier::timestamp)
        .min(Long::compareUnsigned)
        .filter(min -> min != 0)
        .ifPresent(min -> out.put("min_service_gc_safe_point", GcRoutes.unsigned(min)));
    return HttpApi.ok(out.put("gc_safe_point", GcRoutes.unsigned(state.gcSafePoint())));
  }

  private JsonResponse deleteService(String id) {
    if (id.startsWith(FeedTotals.REPLICATION_PREFIX)
        && contains(states.state(GcScope.CLUSTER).barriers(), id)) {
      throw new IllegalArgumentException(
          "'%s' keeps the changes that a standby has not copied yet; if that standby is abandoned, use `cairn ctl gc remove-barrier %s`"
              .formatted(id, id));
    }
    if (id.equals(GcStateManager.NATIVE_BR)) {
      removeGlobal(id);
    } else if (contains(states.globalBarriers(), id)
        && !contains(states.state(GcScope.CLUSTER).barriers(), id)) {
      throw new IllegalArgumentException(
          "'%s' is a global GC barrier, not a service safe point: %s"
              .formatted(id, PROTECTED.getOrDefault(id, "use `cairn ctl gc remove-barrier`")));
    }
    removeFrom(GcScope.CLUSTER, id);
    return HttpApi.ok("Delete service GC safepoint successfully.");
  }

  private JsonResponse remove(JsonNode body) {
    GcRoutes.checkFields(body, "id");
    var id = body.path("id").asText();
    if (id.isEmpty()) {
      throw new IllegalArgumentException("id must name a GC barrier");
    }
    try {
      var scope =
          body.has("keyspace")
              ? states.scopeOf(states.keyspaces().get(body.path("keyspace").asText()).getId())
              : GcScope.CLUSTER;
      boolean wasGlobal = !body.has("keyspace") && removeGlobal(id);
      if (!removeFrom(scope, id) && !wasGlobal) {
        return HttpApi.error(
            HttpStatus.NOT_FOUND,
            "the scope %s has no GC barrier '%s'; %s".formatted(scope.label(), id, locate(id)));
      }
      return HttpApi.ok(new GcResponse.Removed(id, scope.label()));
    } catch (KeyspaceException e) {
      return HttpApi.error(HttpStatus.NOT_FOUND, String.valueOf(e.getMessage()));
    }
  }

  private boolean removeGlobal(String id) {
    if (!contains(states.globalBarriers(), id)) {
      return false;
    }
    if (PROTECTED.containsKey(id)) {
      throw new IllegalArgumentException(
          "the GC barrier '%s' cannot be removed: %s".formatted(id, PROTECTED.get(id)));
    }
    states.deleteGlobalBarrier(id);
    logRemoval("global", id);
    return true;
  }

  private boolean removeFrom(GcScope scope, String id) {
    if (!contains(states.state(scope).barriers(), id)) {
      return false;
    }
    states.update(scope, points -> points.deleteBarrier(id));
    logRemoval(scope.label(), id);
    return true;
  }

  /// Says where else a barrier with this id is.
  private String locate(String id) {
    for (var state : states.states()) {
      if (!state.scope().isCluster() && contains(state.barriers(), id)) {
        return "keyspace %s has one"
            .formatted(states.keyspaces().get(state.scope().keyspace()).getName());
      }
    }
    return contains(states.globalBarriers(), id)
            || contains(states.state(GcScope.CLUSTER).barriers(), id)
        ? "name no keyspace to remove it"
        : "`cairn ctl gc` lists them";
  }

  private static boolean contains(List<GcBarrier> barriers, String id) {
    return barriers.stream().anyMatch(barrier -> barrier.id().equals(id));
  }

  private static void logRemoval(String scope, String id) {
    log.atInfo().addKeyValue("scope", scope).addKeyValue("id", id).log("GC barrier removed");
  }
}
