package dev.cairn.pd.api.http;

import static dev.cairn.pd.api.http.HttpApi.pathParam;

import com.fasterxml.jackson.databind.JsonNode;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.cairn.net.pdapi.KeyspaceResponse;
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
    router.get("/keyspaces/{name}", ctx -> respond(() -> keyspaces.get(pathParam(ctx, "name"))));
    router.put("/keyspaces/{name}/state", this::updateState);
    router.patch(
        "/keyspaces/{name}/config",
        (ctx, body) ->
            respond(() ->
                keyspaces.updateConfig(
                    pathParam(ctx, "name"), configChanges(body.path("config")))));
  }

  static int id(ServiceRequestContext context) {
    return Math.toIntExact(Math.clamp(HttpApi.longPathParam(context, "id"), -1, Integer.MAX_VALUE));
  }

  private static JsonResponse respond(Supplier<KeyspaceMeta> work) {
    try {
      return HttpApi.ok(describe(work.get()));
    } catch (KeyspaceException failure) {
      return HttpApi.error(HttpStatus.INTERNAL_SERVER_ERROR, String.valueOf(failure.getMessage()));
    }
  }

  private JsonResponse list(ServiceRequestContext context) {
    var query = context.queryParams();
    int from = query.getInt("page_token", 0);
    int limit = query.getInt("limit", 0);
    int nextId = keyspaces.nextId();
    var all = keyspaces.listFrom(from);
    int size = limit > 0 ? Math.min(limit, all.size()) : all.size();
    var page = all.stream().limit(size).map(KeyspaceRoutes::describe).toList();
    var token = size < all.size() ? String.valueOf(all.get(size).getId()) : "";
    return HttpApi.ok(new KeyspaceResponse.Page(page, token, nextId));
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
            keyspaces.get(pathParam(context, "name")).getId(),
            KeyspaceState.forNumber(state.getNumber())));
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

  private static KeyspaceResponse describe(KeyspaceMeta keyspace) {
    return new KeyspaceResponse(
        keyspace.getId(),
        keyspace.getName(),
        keyspace.getState().name(),
        keyspace.getCreatedAt(),
        keyspace.getStateChangedAt(),
        keyspace.getConfigMap());
  }
}
