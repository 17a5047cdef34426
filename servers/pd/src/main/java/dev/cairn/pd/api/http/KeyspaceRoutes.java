package dev.cairn.pd.api.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.cairn.pd.api.http.HttpApi.JsonResponse;
import dev.cairn.pd.service.keyspace.KeyspaceException;
import dev.cairn.pd.service.keyspace.KeyspaceManager;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import kvproto.keyspacepb.KeyspaceMeta;
import kvproto.keyspacepb.KeyspaceState;
import org.jspecify.annotations.Nullable;

/// Keyspace routes, with upstream's paths, fields and statuses:
///
/// ```
/// GET   /keyspaces?limit=10&page_token=11
/// POST  /keyspaces                 {"name": "shop", "config": {"key": "value"}}
/// GET   /keyspaces/{name}
/// GET   /keyspaces/id/{id}
/// PUT   /keyspaces/{name}/state    {"state": "disabled"}
/// PATCH /keyspaces/{name}/config   {"config": {"key": null}}
/// ```
///
/// Cairn adds `POST /keyspaces/id/{id}`, which creates a keyspace with that id, and the list's
/// field `next_id`, by which commands know that PD has that route.
record KeyspaceRoutes(KeyspaceManager keyspaces) {
  void register(JsonRouter router) {
    router.get("/keyspaces", this::list);
    router.post(
        "/keyspaces",
        (_, body) ->
            respond(() ->
                keyspaces.create(body.path("name").asText(), stringMap(body.path("config")))));
    router.get("/keyspaces/id/{id}", ctx -> respond(() -> keyspaces.get(id(ctx))));
    router.post(
        "/keyspaces/id/{id}",
        (ctx, body) ->
            respond(() ->
                keyspaces.create(
                    id(ctx), body.path("name").asText(), stringMap(body.path("config")))));
    router.get("/keyspaces/{name}", ctx -> respond(() -> keyspaces.get(name(ctx))));
    router.put("/keyspaces/{name}/state", this::updateState);
    router.patch(
        "/keyspaces/{name}/config",
        (ctx, body) ->
            respond(() -> keyspaces.updateConfig(name(ctx), configChanges(body.path("config")))));
  }

  private static String name(ServiceRequestContext context) {
    return String.valueOf(context.pathParam("name"));
  }

  static int id(ServiceRequestContext context) {
    return Math.toIntExact(Math.clamp(HttpApi.longPathParam(context, "id"), -1, Integer.MAX_VALUE));
  }

  private static JsonResponse respond(Supplier<KeyspaceMeta> work) {
    try {
      return HttpApi.ok(toJson(work.get()));
    } catch (KeyspaceException failure) {
      return HttpApi.error(HttpStatus.INTERNAL_SERVER_ERROR, String.valueOf(failure.getMessage()));
    }
  }

  private JsonResponse list(ServiceRequestContext context) {
    var query = context.queryParams();
    int from = query.getInt("page_token", 0);
    int limit = query.getInt("limit", 0);
    var out = JsonNodeFactory.instance.objectNode();
    var page = out.putArray("keyspaces");
    out.put("next_page_token", "");
    out.put("next_id", keyspaces.nextId());
    for (var entry : keyspaces.listFrom(from)) {
      if (limit > 0 && page.size() == limit) {
        out.put("next_page_token", String.valueOf(entry.getId()));
        break;
      }
      page.add(toJson(entry));
    }
    return HttpApi.ok(out);
  }

  private JsonResponse updateState(ServiceRequestContext context, JsonNode body) {
    var requested = body.path("state").asText().toUpperCase(Locale.ROOT);
    var state = KeyspaceState.getDescriptor().findValueByName(requested);
    if (state == null) {
      throw new IllegalArgumentException(
          "state must be one of enabled, disabled, archived, tombstone, not '" + requested + "'");
    }
    return respond(() ->
        keyspaces.updateState(
            keyspaces.get(name(context)).getId(), KeyspaceState.forNumber(state.getNumber())));
  }

  private static Map<String, String> stringMap(JsonNode object) {
    var out = new HashMap<String, String>();
    object.properties().forEach(entry -> out.put(entry.getKey(), entry.getValue().asText()));
    return out;
  }

  private static Map<String, @Nullable String> configChanges(JsonNode object) {
    Map<String, @Nullable String> out = new HashMap<>();
    object
        .properties()
        .forEach(entry ->
            out.put(entry.getKey(), entry.getValue().isNull() ? null : entry.getValue().asText()));
    return out;
  }

  private static ObjectNode toJson(KeyspaceMeta keyspace) {
    var out =
        JsonNodeFactory.instance
            .objectNode()
            .put("id", keyspace.getId())
            .put("name", keyspace.getName())
            .put("state", keyspace.getState().name())
            .put("created_at", keyspace.getCreatedAt())
            .put("state_changed_at", keyspace.getStateChangedAt());
    var config = out.putObject("config");
    keyspace.getConfigMap().forEach(config::put);
    return out;
  }
}
