package dev.cairn.http.route;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.hash.Hashing;
import dev.cairn.client.CairnClient;
import dev.cairn.http.wire.Fields;
import dev.cairn.http.wire.Json;
import dev.cairn.http.wire.RequestMemory;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// One request to a [Route].
///
/// @param caller the authenticated name; empty without authentication
/// @param client acts for that name, in the request's keyspace
public record Call(String caller, CairnClient client, Fields body, RequestMemory memory) {
  private static final int IDEMPOTENCY_KEY_MAX = 256;

  /// Identifies the caller's idempotency key among those of all callers, in 64 characters.
  Optional<String> requestId() {
    if (!body.has("idempotency_key")) {
      return Optional.empty();
    }
    var key = body.text("idempotency_key");
    if (key.isEmpty() || key.length() > IDEMPOTENCY_KEY_MAX) {
      throw body.invalid(
          "idempotency_key", "must have 1 to " + IDEMPOTENCY_KEY_MAX + " characters");
    }
    return Optional.of(
        Hashing.sha256().hashString(caller.length() + ":" + caller + key, UTF_8).toString());
  }

  /// Encodes a key or value that a read returns, and counts its memory.
  JsonNode output(byte @Nullable [] bytes) {
    memory.reserve(bytes == null ? 0 : bytes.length);
    return Json.bytes(bytes);
  }
}
