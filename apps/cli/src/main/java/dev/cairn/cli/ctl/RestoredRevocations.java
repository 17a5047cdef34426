package dev.cairn.cli.ctl;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.net.http.JsonHttpClient;
import dev.cairn.net.revocation.RevokedKeys;
import dev.cairn.rpc.tls.KeyHashes;
import dev.cairn.rpc.tls.Tls;
import java.util.ArrayList;
import java.util.List;

/// The revoked keys of a backup, which a restore gives to the PD of its target. Calls block.
public record RestoredRevocations(
    RevokedKeys keys, List<String> endpoints, Tls tls, JsonHttpClient http) {
  /// Throws [CairnException] if the revocations would shut out this command or a server.
  public void requireUnused() {
    if (keys.isEmpty() || !tls.isOn()) {
      return;
    }
    var users = new ArrayList<String>();
    if (tls.credentials().chain().stream().map(KeyHashes::of).anyMatch(keys::contains)) {
      users.add("this command");
    }
    for (var answer :
        TlsRoutesClient.askAll(
            TlsRoutesClient.ofCluster(endpoints, http), TlsRoutesClient::keysInUse)) {
      if (answer.value() != null && answer.value().stream().anyMatch(keys::contains)) {
        users.add(answer.server());
      }
    }
    if (!users.isEmpty()) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "nothing was restored: the backup's cluster has revoked the certificate of %s; replace it first with 'cairn cert renew'"
              .formatted(String.join(", ", users)));
    }
  }

  /// Makes all servers refuse the keys at once, and returns a warning for each that does not
  /// confirm it. Such a server gets them from PD.
  public List<String> confirm() {
    if (keys.isEmpty() || !tls.isOn() || tls.credentials().chain().isEmpty()) {
      return List.of();
    }
    return new HttpRevocations(endpoints, http)
        .add(keys).stream()
            .map(failure -> "the revoked keys are not confirmed by " + failure)
            .toList();
  }
}
