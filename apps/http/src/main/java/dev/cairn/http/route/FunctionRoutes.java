package dev.cairn.http.route;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.cairn.client.Functions;
import dev.cairn.client.Range;
import dev.cairn.http.wire.Fields;
import dev.cairn.http.wire.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// The routes of functions.
final class FunctionRoutes {
  static final List<Route> ALL =
      List.of(
          Route.of(
              "function/call",
              FunctionRoutes::invoke,
              "name",
              "keys",
              "prefixes",
              "argument",
              "read_only",
              "idempotency_key",
              RawRoutes.TTL));

  private static final Set<String> BUILT_IN =
      Set.of("add", "min", "max", "append", "put_if", "scan");

  private FunctionRoutes() {}

  private static ObjectNode invoke(Call call) {
    var body = call.body();
    var name = body.text("name");
    var ranges = new ArrayList<Range>();
    if (body.has("keys")) {
      body.bytesList("keys").forEach(key -> ranges.add(Range.key(key)));
    }
    if (body.has("prefixes")) {
      body.bytesList("prefixes").forEach(prefix -> ranges.add(Range.prefix(prefix)));
    }

    var functions =
        call.requestId()
            .map(call.client().functions()::withRequestId)
            .orElse(call.client().functions());
    if (BUILT_IN.contains(name.replaceFirst("@.*", ""))) {
      if (ranges.size() != 1 || body.has("prefixes") || body.flag("read_only")) {
        throw body.invalid(
            "keys", "must be one key for a built-in function, without prefixes or read_only");
      }
      var withTtl = RawRoutes.ttl(call).map(functions::withTtl).orElse(functions);
      return Json.object()
          .put("result", Long.toString(invokeBuiltIn(withTtl, ranges.getFirst().start(), body)));
    }
    if (body.has(RawRoutes.TTL)) {
      throw body.invalid(
          RawRoutes.TTL,
          "is only for built-in functions; a deployed function sets the TTL of its keys itself");
    }
    byte[] argument = body.has("argument") ? body.bytes("argument") : new byte[0];
    var result =
        body.flag("read_only")
            ? call.output(functions.query(name, ranges, argument))
            : Json.bytes(
                call.memory().reserveResultOf(() -> functions.call(name, ranges, argument)));
    return Json.object().set("result", result);
  }

  private static long invokeBuiltIn(Functions functions, byte[] key, Fields body) {
    return switch (body.text("name")) {
      case "add" -> functions.add(key, number(body));
      case "min" -> functions.min(key, number(body));
      case "max" -> functions.max(key, number(body));
      case "append" -> functions.append(key, body.bytes("argument"));
      default -> throw body.invalid("name", "must be add, min, max, append or a deployed function");
    };
  }

  private static long number(Fields body) {
    return body.integer("argument", Long.MIN_VALUE, Long.MAX_VALUE);
  }
}
