package dev.cairn.pd.api.http;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.cairn.net.json.Json;
import dev.cairn.pd.api.http.HttpApi.JsonResponse;
import java.util.function.BiFunction;
import java.util.function.Function;

/// Registers JSON routes under a root path such as `/pd/api/v1`.
public record JsonRouter(HttpApi api, ServerBuilder server, String root) {
  public void get(String path, Function<ServiceRequestContext, JsonResponse> handler) {
    api.addReadRoute(server, root + path, handler);
  }

  /// A GET with a JSON body.
  void getWithBody(String path, Function<JsonNode, JsonResponse> handler) {
    api.addReadRoute(server, root + path, (_, body) -> handler.apply(parse(body)));
  }

  /// An empty body is passed to `handler` as JSON null.
  public void post(String path, BiFunction<ServiceRequestContext, JsonNode, JsonResponse> handler) {
    api.addWriteRoute(
        server, HttpMethod.POST, root + path, (ctx, body) -> handler.apply(ctx, parse(body)));
  }

  public void put(String path, BiFunction<ServiceRequestContext, JsonNode, JsonResponse> handler) {
    api.addWriteRoute(
        server, HttpMethod.PUT, root + path, (ctx, body) -> handler.apply(ctx, parse(body)));
  }

  public void patch(
      String path, BiFunction<ServiceRequestContext, JsonNode, JsonResponse> handler) {
    api.addWriteRoute(
        server, HttpMethod.PATCH, root + path, (ctx, body) -> handler.apply(ctx, parse(body)));
  }

  public void delete(String path, Function<ServiceRequestContext, JsonResponse> handler) {
    api.addWriteRoute(server, HttpMethod.DELETE, root + path, (ctx, _) -> handler.apply(ctx));
  }

  private static JsonNode parse(String body) {
    try {
      return body.isBlank() ? NullNode.instance : Json.MAPPER.readTree(body);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("the body must be JSON: " + e.getOriginalMessage(), e);
    }
  }
}
