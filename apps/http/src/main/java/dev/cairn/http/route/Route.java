package dev.cairn.http.route;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A route that takes a JSON object by POST, and answers with one.
///
/// @param fields all that the body may have
public record Route(String path, List<String> fields, Function<Call, ObjectNode> handler) {
  static Route of(String name, Function<Call, ObjectNode> handler, String... fields) {
    return new Route("/v1/" + name, List.of(fields), handler);
  }

  /// All such routes by their path.
  public static Map<String, Route> all() {
    return Stream.of(RawRoutes.ALL, TxnRoutes.ALL, FunctionRoutes.ALL, LockRoutes.ALL)
        .flatMap(List::stream)
        .collect(Collectors.toUnmodifiableMap(Route::path, route -> route));
  }
}
