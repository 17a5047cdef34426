package dev.cairn.it.control;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.cairn.it.control.FakeApiObjects.Refusal;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.regex.Pattern;

/// Serves [FakeApiObjects] over the part of Kubernetes' HTTP API that the operator and the
/// [StandInKubelet] use. The operator may do only what its roles in the manifests allow.
final class FakeApiServer implements KubernetesApi {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String ADMIN = "admin";
  private static final Pattern ROUTE =
      Pattern.compile(
          "/(?:api|apis/([^/]+))/[^/]+(?:/namespaces/"
              + NAMESPACE
              + ")?/([^/]+)/?([^/]*)(/[^/]+|)");

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Path home;
  private final FakeApiObjects objects;
  private final JsonNode operatorRules;
  private final HttpServer server;

  /// @param subresource empty, or with a leading slash
  private record Request(
      String verb, String group, String resource, String name, String subresource) {}

  FakeApiServer(Path home) throws IOException {
    this.home = home;
    var definition = manifest("crd.yaml", "CustomResourceDefinition");
    objects = new FakeApiObjects(definition.at("/spec/versions/0/schema/openAPIV3Schema"));
    operatorRules =
        manifest("operator.yaml", "Role")
            .<ArrayNode>withArray("rules")
            .addAll(manifest("operator.yaml", "ClusterRole").<ArrayNode>withArray("rules"));
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
  }

  private static JsonNode manifest(String file, String kind) throws IOException {
    var yaml = new KubernetesSerialization();
    return Arrays.stream(Files.readString(MANIFESTS.resolve(file)).split("\n---\n", -1))
        .map(document -> yaml.unmarshal(document, JsonNode.class))
        .filter(object -> object.path("kind").asText().equals(kind))
        .findAny()
        .orElseThrow();
  }

  @Override
  public void start() {
    server.setExecutor(threads);
    server.createContext("/", this::handle);
    server.start();
  }

  @Override
  public KubernetesClient client() {
    return new KubernetesClientBuilder()
        .withConfig(Config.fromKubeconfig(kubeconfig(ADMIN)))
        .build();
  }

  @Override
  public Path operatorKubeconfig() throws IOException {
    return Files.writeString(home.resolve("kubeconfig"), kubeconfig("operator"));
  }

  private String kubeconfig(String token) {
    return """
    apiVersion: v1
    kind: Config
    current-context: test
    contexts: [{name: test, context: {cluster: test, user: test, namespace: %s}}]
    clusters: [{name: test, cluster: {server: "http://127.0.0.1:%d"}}]
    users: [{name: test, user: {token: %s}}]
    """
        .formatted(NAMESPACE, server.getAddress().getPort(), token);
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      try {
        serve(exchange);
      } catch (Refusal refusal) {
        var status = JSON.createObjectNode().put("apiVersion", "v1").put("kind", "Status");
        status.put("code", refusal.status).put("message", refusal.getMessage());
        respond(exchange, refusal.status, status);
      }
    }
  }

  private void serve(HttpExchange exchange) throws IOException {
    var body =
        JSON.readTree(exchange.getRequestBody()) instanceof ObjectNode object
            ? object
            : JSON.createObjectNode();
    if (exchange.getRequestURI().getPath().endsWith("/selfsubjectrulesreviews")) {
      body.putObject("status").set("resourceRules", operatorRules);
      respond(exchange, 200, body);
      return;
    }
    var request = parse(exchange);
    if (!header(exchange, "Authorization").equals("Bearer " + ADMIN) && !isAllowed(request)) {
      throw new Refusal(403, "the operator's Role does not allow " + request);
    }
    if (request.verb.equals("watch")) {
      watch(exchange, request.resource);
    } else {
      respond(exchange, 200, execute(exchange, request, body));
    }
  }

  private static Request parse(HttpExchange exchange) {
    var route = ROUTE.matcher(exchange.getRequestURI().getPath());
    if (!route.matches()) {
      throw new Refusal(404, "no route for " + exchange.getRequestURI());
    }
    var name = route.group(3);
    var collectionVerb = parameter(exchange, "watch").equals("true") ? "watch" : "list";
    var verb =
        switch (exchange.getRequestMethod()) {
          case "GET" -> name.isEmpty() ? collectionVerb : "get";
          case "POST" -> "create";
          case "PUT" -> "update";
          case "PATCH" -> "patch";
          case "DELETE" -> "delete";
          default -> throw new Refusal(405, exchange.getRequestMethod());
        };
    var group = route.group(1) == null ? "" : route.group(1);
    return new Request(verb, group, route.group(2), name, route.group(4));
  }

  private boolean isAllowed(Request request) {
    return operatorRules
        .valueStream()
        .anyMatch(rule ->
            has(rule.path("apiGroups"), request.group)
                && has(rule.path("resources"), request.resource + request.subresource)
                && has(rule.path("verbs"), request.verb));
  }

  private static boolean has(JsonNode array, String text) {
    return array.valueStream().anyMatch(element -> element.asText().equals(text));
  }

  private JsonNode execute(HttpExchange exchange, Request request, ObjectNode body) {
    var resource = request.resource;
    return switch (request.verb) {
      case "get" -> objects.get(resource, request.name);
      case "list" -> objects.list(resource, parameter(exchange, "labelSelector"));
      case "create" -> create(request, body);
      case "update" -> objects.update(resource, body);
      case "patch" -> patch(header(exchange, "Content-Type"), request, body);
      case "delete" ->
          objects.delete(resource, request.name, body.path("gracePeriodSeconds").asInt(1) > 0);
      default -> throw new Refusal(405, request.toString());
    };
  }

  private JsonNode create(Request request, ObjectNode body) {
    if (request.resource.equals("bindings")) {
      return objects.bind(body.at("/metadata/name").asText(), body.at("/target/name").asText());
    }
    return request.subresource.equals("/eviction")
        ? objects.evict(request.name)
        : objects.create(request.resource, body);
  }

  private JsonNode patch(String contentType, Request request, ObjectNode body) {
    if (contentType.startsWith("application/apply-patch")) {
      return objects.apply(request.resource, body);
    }
    if (contentType.startsWith("application/merge-patch")) {
      return objects.merge(request.resource, request.name, body);
    }
    throw new Refusal(415, "no support for " + contentType);
  }

  /// The client asks for a WebSocket first, and after a plain response for a stream of lines.
  private void watch(HttpExchange exchange, String resource) throws IOException {
    if (header(exchange, "Upgrade").equalsIgnoreCase("websocket")) {
      exchange.sendResponseHeaders(200, -1);
      return;
    }
    var events = new LinkedBlockingQueue<JsonNode>();
    objects.watch(resource, Long.parseLong(parameter(exchange, "resourceVersion")), events::add);
    exchange.sendResponseHeaders(200, 0);
    try {
      while (true) {
        exchange.getResponseBody().flush();
        exchange.getResponseBody().write((events.take() + "\n").getBytes(UTF_8));
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  private static String header(HttpExchange exchange, String name) {
    return exchange.getRequestHeaders().getOrDefault(name, List.of("")).getFirst();
  }

  private static String parameter(HttpExchange exchange, String name) {
    var parameters = new QueryStringDecoder(exchange.getRequestURI()).parameters();
    return parameters.getOrDefault(name, List.of("")).getFirst();
  }

  private static void respond(HttpExchange exchange, int status, JsonNode body) throws IOException {
    byte[] bytes = JSON.writeValueAsBytes(body);
    exchange.getResponseHeaders().add("Content-Type", "application/json");
    exchange.sendResponseHeaders(status, bytes.length);
    exchange.getResponseBody().write(bytes);
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
    threads.close();
  }
}
