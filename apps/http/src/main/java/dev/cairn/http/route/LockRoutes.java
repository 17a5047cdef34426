package dev.cairn.http.route;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Utf8;
import dev.cairn.client.lock.Grant;
import dev.cairn.client.lock.Locks;
import dev.cairn.client.lock.ManualLock;
import dev.cairn.http.wire.ApiError;
import dev.cairn.http.wire.Fields;
import dev.cairn.http.wire.Json;
import java.time.Duration;
import java.util.List;

/// The routes of locks, which are those of the Java client.
final class LockRoutes {
  static final String LOST = "the lock was released, or has another holder";
  private static final String LEASE = "lease_seconds";
  private static final String EXPIRES_AT = "expires_at";

  static final List<Route> ALL =
      List.of(
          Route.of("lock/acquire", LockRoutes::acquire, "name", "holder", LEASE),
          Route.of("lock/renew", LockRoutes::renew, "name", "token", LEASE),
          Route.of("lock/release", LockRoutes::release, "name", "token"),
          Route.of("lock/holder", LockRoutes::holder, "name"));

  private LockRoutes() {}

  static Locks locks(Call call) {
    var body = call.body();
    var caller = call.caller().isEmpty() ? "http" : call.caller();
    var locks = Locks.of(call.client().txn(), body.has("holder") ? body.text("holder") : caller);
    return body.has(LEASE)
        ? locks.withLease(
            Duration.ofSeconds(body.integer(LEASE, 1, Duration.ofDays(1).toSeconds())))
        : locks;
  }

  static long token(Fields fields) {
    return fields.integer("token", 1, Long.MAX_VALUE);
  }

  private static ManualLock lock(Call call) {
    return locks(call).manual(call.body().text("name"));
  }

  private static ObjectNode acquire(Call call) {
    return toJson(
        lock(call)
            .tryAcquireWithExpiry()
            .orElseThrow(() -> ApiError.LOCK_HELD.because("the lock is held")));
  }

  private static ObjectNode renew(Call call) {
    var expiry =
        lock(call)
            .renewWithExpiry(token(call.body()))
            .orElseThrow(() -> ApiError.LOCK_LOST.because(LOST));
    return Json.object().put(EXPIRES_AT, expiry.toString());
  }

  private static ObjectNode release(Call call) {
    lock(call).release(token(call.body()));
    return Json.object();
  }

  private static ObjectNode holder(Call call) {
    var grant = lock(call).current().orElse(null);
    if (grant == null) {
      return Json.object().putNull("holder").putNull("token").putNull(EXPIRES_AT);
    }
    var name = grant.holder().name();
    call.memory().reserve(Utf8.encodedLength(name));
    return Json.object().put("holder", name).setAll(toJson(grant));
  }

  private static ObjectNode toJson(Grant grant) {
    return Json.object()
        .put("token", Long.toString(grant.holder().fencingToken()))
        .put(EXPIRES_AT, grant.expiresAt().toString());
  }
}
