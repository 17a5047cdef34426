package dev.cairn.http.route;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.cairn.client.KvSnapshot;
import dev.cairn.http.wire.Json;
import java.util.List;

/// The routes of transactional keys.
final class TxnRoutes {
  static final String TIMESTAMP = "timestamp";

  static final List<Route> ALL =
      List.of(
          Route.of("txn/get", TxnRoutes::get, "key", TIMESTAMP),
          Route.of("txn/batch-get", TxnRoutes::batchGet, "keys", TIMESTAMP),
          Route.of(
              "txn/scan", TxnRoutes::scan, "prefix", "start", "end", "limit", "reverse", TIMESTAMP),
          Route.of(
              "txn/put",
              call -> AtomicWrite.ofKey(call, call.body().bytes("value")).run(),
              "key",
              "value",
              "idempotency_key"),
          Route.of(
              "txn/delete", call -> AtomicWrite.ofKey(call, null).run(), "key", "idempotency_key"),
          Route.of(
              "txn/commit",
              call -> AtomicWrite.of(call).run(),
              "conditions",
              "writes",
              "lock",
              "idempotency_key"));

  private TxnRoutes() {}

  private static KvSnapshot snapshot(Call call) {
    var transactions = call.client().txn();
    return call.body().has(TIMESTAMP)
        ? transactions.snapshotAt(call.body().integer(TIMESTAMP, 1, Long.MAX_VALUE))
        : transactions.snapshot();
  }

  private static ObjectNode at(KvSnapshot snapshot, ObjectNode object) {
    return object.put(TIMESTAMP, Long.toString(snapshot.timestamp()));
  }

  private static ObjectNode get(Call call) {
    byte[] key = call.body().bytes("key");
    var snapshot = snapshot(call);
    return at(snapshot, Json.object().set("value", call.output(snapshot.get(key).orElse(null))));
  }

  private static ObjectNode batchGet(Call call) {
    var snapshot = snapshot(call);
    return at(snapshot, PagedReads.batchGet(call, snapshot::batchGet));
  }

  private static ObjectNode scan(Call call) {
    var snapshot = snapshot(call);
    var page = PagedReads.scan(call, snapshot::scan);
    if (page.get("next") instanceof ObjectNode next) {
      at(snapshot, next);
    }
    return at(snapshot, page);
  }
}
