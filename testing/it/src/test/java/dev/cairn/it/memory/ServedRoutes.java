package dev.cairn.it.memory;

import com.google.common.io.Resources;
import dev.cairn.http.HttpApiServer;
import dev.cairn.http.route.Route;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.net.json.Json;
import dev.cairn.pd.PdServer;
import dev.cairn.server.StoreServer;
import java.io.IOException;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// The routes that the servers register, named as in a [Catalog].
record ServedRoutes(Set<String> store, Set<String> pd, Set<String> httpApi) {
  /// Asks a cluster in this JVM, since a process does not list its routes.
  static ServedRoutes find() throws IOException {
    try (var cluster = RealCluster.withStores(1).replicas(1).inProcess().start()) {
      var store =
          new TreeSet<>(cluster.stores().getFirst().process().server(StoreServer.class).routes());
      store.addAll(TikvCases.commandRoutes());
      return new ServedRoutes(
          withOneCheck(store),
          withOneCheck(ofPd(cluster.pd().process().server(PdServer.class))),
          ofHttpApi());
    }
  }

  /// Each readiness check has a path, and all share one handler.
  private static Set<String> withOneCheck(Set<String> routes) {
    return routes.stream()
        .map(route -> route.replaceFirst("^GET /ready/.*", "GET /ready/:check"))
        .collect(Collectors.toSet());
  }

  /// A route that takes every HTTP method is a gRPC method, or only reads.
  private static Set<String> ofPd(PdServer server) {
    var registered = server.routes();
    var routes = new TreeSet<String>();
    for (var route : registered) {
      var path = route.substring(route.indexOf(' ') + 1);
      if (path.matches("/\\w+\\.[\\w.]+/\\w+")) {
        routes.add(path.substring(1));
      } else if (registered.contains("TRACE " + path) || route.startsWith("HEAD ")) {
        routes.add("GET " + path);
      } else {
        routes.add(route);
      }
    }
    return routes;
  }

  private static Set<String> ofHttpApi() throws IOException {
    var routes = new TreeSet<String>();
    Route.all().keySet().forEach(path -> routes.add("POST " + path));
    var document =
        Json.MAPPER.readTree(
            Resources.toByteArray(Resources.getResource(HttpApiServer.class, "openapi.json")));
    for (var path : document.path("paths").properties()) {
      path.getValue()
          .propertyStream()
          .filter(operation -> operation.getValue().has("responses"))
          .forEach(operation ->
              routes.add(operation.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey()));
    }
    return routes;
  }
}
