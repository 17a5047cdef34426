package dev.cairn.pd.feature.gc;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.TextNode;
import com.linecorp.armeria.common.HttpStatus;
import dev.cairn.pd.api.http.HttpApi;
import dev.cairn.pd.api.http.HttpApi.JsonResponse;
import dev.cairn.pd.api.http.JsonRouter;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.service.keyspace.KeyspaceException;
import dev.cairn.pd.service.safepoint.GcBarrier;
import dev.cairn.pd.service.safepoint.GcOwner;
import dev.cairn.pd.service.safepoint.GcScope;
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
    var out = JsonNodeFactory.instance.objectNode();
    var lifeTime =
        driver.withCoordinator(scheduling -> scheduling.settings().schedule().gcLifeTime());
    out.put("gc_life_time_seconds", lifeTime.toSeconds());
    var scopes = out.putArray("scopes");
    for (var state : states.states()) {
      var scope = scopes.addObject().put("scope", state.scope().label());
      if (!state.scope().isCluster()) {
        scope.put("keyspace", states.keyspaces().get(state.scope().keyspace()).getName());
      }
      scope
          .put("owner", state.owner().label())
          .put("txn_safe_point", unsigned(state.txnSafePoint()))
          .put("gc_safe_point", unsigned(state.gcSafePoint()));
      addBarriers(scope.putArray("barriers"), state.barriers());
    }
    addBarriers(out.putArray("global_barriers"), states.globalBarriers());
    return HttpApi.ok(out);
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
      return HttpApi.ok(TextNode.valueOf("GC owner of " + scope.label() + ": " + owner.label()));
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

  private static void addBarriers(ArrayNode out, List<GcBarrier> barriers) {
    for (var barrier : barriers) {
      out.addObject()
          .put("id", barrier.id())
          .put("timestamp", unsigned(barrier.timestamp()))
          .put("ttl_seconds", barrier.ttlSeconds());
    }
  }

  static BigInteger unsigned(long timestamp) {
    return new BigInteger(Long.toUnsignedString(timestamp));
  }
}
