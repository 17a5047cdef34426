package dev.cairn.tools.replicate;

import dev.cairn.client.error.RejectedException;
import dev.cairn.net.revocation.RevokedKeys;
import java.util.Map;
import java.util.function.Consumer;

/// Makes the standby's cluster refuse the keys that the primary's has revoked. Not thread-safe.
final class RevocationCopy {
  private final ClusterRevocations primary;
  private final ClusterRevocations standby;
  private final Consumer<String> reports;

  /// Another command may have reached only PD, so each key is sent to all servers once.
  private RevokedKeys sent = RevokedKeys.NONE;

  RevocationCopy(Site primary, Site standby, Consumer<String> reports) {
    this.primary = primary.revocations();
    this.standby = standby.revocations();
    this.reports = reports;
  }

  /// Throws `CairnException` unless the standby has all of them afterwards.
  ///
  /// @param mayRevoke whether the command has the role for that; otherwise it only compares
  void run(boolean mayRevoke) {
    var revoked = primary.list().orElse(RevokedKeys.NONE);
    if (revoked.isEmpty()) {
      return;
    }
    // A standby that asks for no certificates has no use for revocations.
    var copies = standby.list();
    if (copies.isEmpty()) {
      return;
    }
    var missing = revoked.without(copies.get());
    var unsent = revoked.without(sent).with(missing);
    if (unsent.isEmpty()) {
      return;
    }
    var cause =
        mayRevoke
            ? send(unsent, revoked)
            : "run a replicator with admin certificates, or 'cairn cert revoke' on the standby";
    var left = lacking(revoked);
    if (!left.isEmpty()) {
      throw new RejectedException(
          "the standby accepts %s: %s".formatted(left.names().keySet().iterator().next(), cause),
          null);
    }
    sent = revoked;
    missing.names().keySet().forEach(key -> reports.accept("copied the revocation of " + key));
  }

  /// Returns why servers have not confirmed.
  private String send(RevokedKeys keys, RevokedKeys all) {
    var failures = standby.add(keys);
    var left = lacking(all).names();
    if (left.size() > 1) {
      // A server refuses all keys of a request if it uses one of them.
      left.forEach((key, name) -> standby.add(new RevokedKeys(Map.of(key, name))));
    }
    return String.join("; ", failures);
  }

  private RevokedKeys lacking(RevokedKeys revoked) {
    return revoked.without(standby.list().orElse(revoked));
  }
}
