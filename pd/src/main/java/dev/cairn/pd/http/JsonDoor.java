package dev.cairn.pd.http;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.NullNode;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.cairn.pd.http.HttpApi.Answer;
import java.util.function.BiFunction;
import java.util.function.Function;

/// Registers JSON routes under a root path such as `/pd/api/v1`.
record JsonDoor(HttpApi api, ServerBuilder server, String root) {
  private static final ObjectMapper JSON = new ObjectMapper();

  void get(String path, Function<ServiceRequestContext, Answer> work) {
    api.get(server, root + path, work);
  }

  /// An empty body is passed to `work` as JSON null.
  void post(String path, BiFunction<ServiceRequestContext, JsonNode, Answer> work) {
    api.change(server, HttpMethod.POST, root + path, (ctx, body) -> work.apply(ctx, parse(body)));
  }

  void put(String path, BiFunction<ServiceRequestContext, JsonNode, Answer> work) {
    api.change(server, HttpMethod.PUT, root + path, (ctx, body) -> work.apply(ctx, parse(body)));
  }

  void patch(String path, BiFunction<ServiceRequestContext, JsonNode, Answer> work) {
    api.change(server, HttpMethod.PATCH, root + path, (ctx, body) -> work.apply(ctx, parse(body)));
  }

  void delete(String path, Function<ServiceRequestContext, Answer> work) {
    api.change(server, HttpMethod.DELETE, root + path, (ctx, _) -> work.apply(ctx));
  }

  private static JsonNode parse(String body) {
    try {
      return body.isBlank() ? NullNode.instance : JSON.readTree(body);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("the body must be JSON: " + e.getOriginalMessage(), e);
    }
  }
}
