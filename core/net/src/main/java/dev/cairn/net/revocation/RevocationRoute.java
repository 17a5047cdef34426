package dev.cairn.net.revocation;

import dev.cairn.net.status.StatusReply;
import dev.cairn.net.status.StatusRoute;
import dev.cairn.rpc.tls.KeyHashes;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/// Lists (GET) and adds to (POST) one server's [RevokedKeys]. A POST succeeds once the keys are
/// saved and their connections are closed. `GET ?known=DIGEST` returns 204 if that is the digest of
/// the keys.
public final class RevocationRoute {
  public static final String PATH = "/tls/revoked";

  /// What precedes [#PATH] on a PD member.
  public static final String PD_PREFIX = "/pd/api/v1";

  /// Bounds the file and the exchanges.
  private static final int KEYS_MAX = 5_000;

  private static final int CLOSE_SECONDS_MAX = 5;

  private final Revocations revocations;

  private RevocationRoute(Revocations revocations) {
    this.revocations = revocations;
  }

  public static StatusRoute of(String prefix, Revocations revocations) {
    var route = new RevocationRoute(revocations);
    return new StatusRoute(prefix + PATH, route::list).guarded().with(route::add);
  }

  private StatusReply list(String query) {
    var keys = revocations.keys();
    return query.equals("known=" + keys.digest())
        ? StatusReply.text(204, "")
        : StatusReply.json(keys.toJson());
  }

  private StatusReply add(String body) {
    RevokedKeys keys;
    try {
      keys = RevokedKeys.fromJson(body);
    } catch (IllegalArgumentException e) {
      return StatusReply.text(400, e.getMessage() + "\n");
    }
    var refusal = refusal(keys);
    if (!refusal.isEmpty()) {
      return StatusReply.text(409, refusal + "\n");
    }
    revocations.add(keys);
    var failure = awaitClosed() ? revocations.saveFailure() : "not all connections are closed yet";
    return failure.isEmpty() ? list("") : StatusReply.text(503, failure + "\n");
  }

  private String refusal(RevokedKeys keys) {
    if (!revocations.tls().isMutual()) {
      return "this server does not use mutual TLS, so it admits callers without a certificate";
    }
    var loaded = revocations.tls().credentials();
    if (Stream.concat(loaded.chain().stream(), loaded.authorities().stream())
        .map(KeyHashes::of)
        .anyMatch(keys::contains)) {
      return "this server uses that certificate; replace it first";
    }
    return revocations.keys().with(keys).names().size() > KEYS_MAX
        ? "at most " + KEYS_MAX + " keys can be revoked; replace the CA instead"
        : "";
  }

  private boolean awaitClosed() {
    try {
      revocations.tls().connections().checkAll().get(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
      return true;
    } catch (ExecutionException | TimeoutException _) {
      return false;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
