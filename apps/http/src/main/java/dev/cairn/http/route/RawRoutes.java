package dev.cairn.http.route;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.cairn.client.KeyValue;
import dev.cairn.client.RawKv;
import dev.cairn.http.wire.ApiError;
import dev.cairn.http.wire.Json;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The routes of raw keys.
final class RawRoutes {
  static final String TTL = "ttl_seconds";

  static final List<Route> ALL =
      List.of(
          Route.of("raw/get", RawRoutes::get, "key"),
          Route.of("raw/ttl", RawRoutes::getTtl, "key"),
          Route.of("raw/put", RawRoutes::put, "key", "value", TTL),
          Route.of("raw/delete", RawRoutes::delete, "key"),
          Route.of("raw/compare-and-swap", RawRoutes::swap, "key", "expected", "value", TTL),
          Route.of("raw/batch-get", call -> PagedReads.batchGet(call, raw(call)::batchGet), "keys"),
          Route.of("raw/batch-put", RawRoutes::batchPut, "pairs", TTL),
          Route.of("raw/batch-delete", RawRoutes::batchDelete, "keys"),
          Route.of(
              "raw/scan",
              call -> PagedReads.scan(call, raw(call)::scan),
              "prefix",
              "start",
              "end",
              "limit",
              "reverse"));

  private RawRoutes() {}

  private static RawKv raw(Call call) {
    return call.client().raw();
  }

  static Optional<Duration> ttl(Call call) {
    return call.body().has(TTL)
        ? Optional.of(Duration.ofSeconds(call.body().integer(TTL, 1, Integer.MAX_VALUE)))
        : Optional.empty();
  }

  private static ObjectNode get(Call call) {
    return Json.object()
        .set("value", call.output(raw(call).get(call.body().bytes("key")).orElse(null)));
  }

  private static ObjectNode getTtl(Call call) {
    return Json.object()
        .put(TTL, raw(call).ttl(call.body().bytes("key")).map(Duration::toSeconds).orElse(null));
  }

  private static ObjectNode put(Call call) {
    byte[] key = call.body().bytes("key");
    byte[] value = call.body().bytes("value");
    ttl(call)
        .ifPresentOrElse(ttl -> raw(call).put(key, value, ttl), () -> raw(call).put(key, value));
    return Json.object();
  }

  private static ObjectNode delete(Call call) {
    raw(call).delete(call.body().bytes("key"));
    return Json.object();
  }

  private static ObjectNode swap(Call call) {
    byte[] key = call.body().bytes("key");
    byte[] expected = call.body().bytesOrNull("expected");
    byte[] value = call.body().bytes("value");
    var result =
        ttl(call)
            .map(ttl -> raw(call).compareAndSwap(key, expected, value, ttl))
            .orElseGet(() -> raw(call).compareAndSwap(key, expected, value));
    if (!result.swapped()) {
      throw ApiError.CONDITION_FAILED.because("the key does not have the expected value");
    }
    return Json.object();
  }

  private static ObjectNode batchPut(Call call) {
    var pairs =
        call.body().objects("pairs", "key", "value").stream()
            .map(pair -> KeyValue.of(pair.bytes("key"), pair.bytes("value")))
            .toList();
    ttl(call)
        .ifPresentOrElse(ttl -> raw(call).batchPut(pairs, ttl), () -> raw(call).batchPut(pairs));
    return Json.object();
  }

  private static ObjectNode batchDelete(Call call) {
    raw(call).batchDelete(call.body().bytesList("keys"));
    return Json.object();
  }
}
