package dev.cairn.pd.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.cairn.pd.http.HttpApi.Answer;
import dev.cairn.pd.keyspace.KeyspaceException;
import dev.cairn.pd.keyspace.Keyspaces;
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
record KeyspaceRoutes(Keyspaces keyspaces) {
  void add(JsonDoor door) {
    door.get("/keyspaces", this::list);
    door.post(
        "/keyspaces",
        (_, form) ->
            shown(() -> keyspaces.create(form.path("name").asText(), texts(form.path("config")))));
    door.get("/keyspaces/id/{id}", ctx -> shown(() -> keyspaces.get(id(ctx))));
    door.get("/keyspaces/{name}", ctx -> shown(() -> keyspaces.get(name(ctx))));
    door.put("/keyspaces/{name}/state", this::change);
    door.patch(
        "/keyspaces/{name}/config",
        (ctx, form) -> shown(() -> keyspaces.configure(name(ctx), changes(form.path("config")))));
  }

  private static String name(ServiceRequestContext context) {
    return String.valueOf(context.pathParam("name"));
  }

  private static int id(ServiceRequestContext context) {
    return Math.toIntExact(Math.clamp(HttpApi.number(context, "id"), -1, Integer.MAX_VALUE));
  }

  private static Answer shown(Supplier<KeyspaceMeta> work) {
    try {
      return HttpApi.ok(shape(work.get()));
    } catch (KeyspaceException refused) {
      return HttpApi.problem(
          HttpStatus.INTERNAL_SERVER_ERROR, String.valueOf(refused.getMessage()));
    }
  }

  private Answer list(ServiceRequestContext context) {
    var query = context.queryParams();
    int from = query.getInt("page_token", 0);
    int limit = query.getInt("limit", 0);
    var out = JsonNodeFactory.instance.objectNode();
    var page = out.putArray("keyspaces");
    out.put("next_page_token", "");
    for (var one : keyspaces.from(from)) {
      if (limit > 0 && page.size() == limit) {
        out.put("next_page_token", String.valueOf(one.getId()));
        break;
      }
      page.add(shape(one));
    }
    return HttpApi.ok(out);
  }

  private Answer change(ServiceRequestContext context, JsonNode form) {
    var wanted = form.path("state").asText().toUpperCase(Locale.ROOT);
    var state = KeyspaceState.getDescriptor().findValueByName(wanted);
    if (state == null) {
      throw new IllegalArgumentException(
          "state must be one of enabled, disabled, archived, tombstone, not '" + wanted + "'");
    }
    return shown(() ->
        keyspaces.change(
            keyspaces.get(name(context)).getId(), KeyspaceState.forNumber(state.getNumber())));
  }

  private static Map<String, String> texts(JsonNode object) {
    var out = new HashMap<String, String>();
    object.properties().forEach(one -> out.put(one.getKey(), one.getValue().asText()));
    return out;
  }

  private static Map<String, @Nullable String> changes(JsonNode object) {
    Map<String, @Nullable String> out = new HashMap<>();
    object
        .properties()
        .forEach(
            one -> out.put(one.getKey(), one.getValue().isNull() ? null : one.getValue().asText()));
    return out;
  }

  private static ObjectNode shape(KeyspaceMeta keyspace) {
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
