package dev.cairn.pd.feature.gc;

import com.fasterxml.jackson.databind.JsonNode;
import com.linecorp.armeria.common.HttpStatus;
import dev.cairn.net.pdapi.GcResponse;
import dev.cairn.pd.api.http.HttpApi;
import dev.cairn.pd.api.http.HttpApi.JsonResponse;
import dev.cairn.pd.api.http.JsonRouter;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.service.keyspace.KeyspaceException;
import dev.cairn.pd.service.safepoint.GcBarrier;
import dev.cairn.pd.service.safepoint.GcOwner;
import dev.cairn.pd.service.safepoint.GcScope;
import dev.cairn.pd.service.safepoint.GcState;
import dev.cairn.pd.service.safepoint.GcStateManager;
import java.math.BigInteger;
import java.util.List;
import java.util.Set;

/// `GET /gc` shows the state of every GC scope. `POST /gc/owner` with `{"owner": "pd" or "client"}`
/// and an optional `"keyspace"` name sets who runs GC. Thread-safe.
record GcRoutes(GcStateManager states, PlacementDriver driver) {
  void register(JsonRouter router) {
    router.get("/gc", _ -> show());
    router.post("/gc/owner", (_, body) -> setOwner(body));
  }

  private JsonResponse show() {
    var lifeTime =
        driver.withCoordinator(scheduling -> scheduling.settings().schedule().gcLifeTime());
    var scopes = states.states().stream().map(this::scope).toList();
    return HttpApi.ok(
        new GcResponse(lifeTime.toSeconds(), scopes, barriers(states.globalBarriers())));
  }

  private GcResponse.Scope scope(GcState state) {
    var scope = state.scope();
    return new GcResponse.Scope(
        scope.label(),
        scope.isCluster() ? "" : states.keyspaces().get(scope.keyspace()).getName(),
        state.owner().label(),
        unsigned(state.txnSafePoint()),
        unsigned(state.gcSafePoint()),
        barriers(state.barriers()));
  }

  private JsonResponse setOwner(JsonNode body) {
    checkFields(body, "owner");
    var owner = owner(body.path("owner").asText());
    try {
      var scope =
          body.has("keyspace")
              ? states.ownScopeOf(states.keyspaces().get(body.path("keyspace").asText()).getId())
              : GcScope.CLUSTER;
      states.update(scope, points -> points.setOwner(owner));
      return HttpApi.ok("GC owner of " + scope.label() + ": " + owner.label());
    } catch (KeyspaceException e) {
      return HttpApi.error(HttpStatus.NOT_FOUND, String.valueOf(e.getMessage()));
    }
  }

  /// Allows only `name` and "keyspace", so that a misspelling does not select the cluster scope.
  static void checkFields(JsonNode body, String name) {
    for (var field : body.properties()) {
      if (!Set.of(name, "keyspace").contains(field.getKey())) {
        throw new IllegalArgumentException(
            "unknown field '%s'; the fields are %s and keyspace".formatted(field.getKey(), name));
      }
    }
  }

  private static GcOwner owner(String label) {
    for (var owner : GcOwner.values()) {
      if (owner.label().equals(label)) {
        return owner;
      }
    }
    throw new IllegalArgumentException("owner must be pd or client, not '" + label + "'");
  }

  private static List<GcResponse.Barrier> barriers(List<GcBarrier> barriers) {
    return barriers.stream()
        .map(barrier ->
            new GcResponse.Barrier(
                barrier.id(), unsigned(barrier.timestamp()), barrier.ttlSeconds()))
        .toList();
  }

  static BigInteger unsigned(long timestamp) {
    return new BigInteger(Long.toUnsignedString(timestamp));
  }
}
