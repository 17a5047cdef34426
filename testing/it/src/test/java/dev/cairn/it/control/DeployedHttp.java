package dev.cairn.it.control;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.cluster.Command;
import dev.cairn.it.hosts.Host;
import dev.cairn.rpc.tls.TlsConfig;
import java.util.UUID;

/// Calls an HTTP server that `cairn cluster` or the operator has deployed.
final class DeployedHttp {
  private DeployedHttp() {}

  /// Writes and reads a key with curl, which verifies that the server's certificate has `name`.
  static void assertServes(Host host, String name, TlsConfig caller) {
    var value = UUID.randomUUID().toString();
    post(host, name, caller, "put", "{\"key\":\"http\",\"value\":\"" + value + "\"}")
        .assertSuccess();
    assertThat(post(host, name, caller, "get", "{\"key\":\"http\"}").checkedOutput())
        .contains(value);
  }

  static Command post(Host host, String name, TlsConfig caller, String route, String body) {
    return Command.run(
        "curl -sS --fail-with-body --noproxy * --resolve %1$s:8379:%2$s --cacert %3$s --cert %4$s --key %5$s https://%1$s:8379/v1/txn/%6$s -d %7$s"
            .formatted(
                name,
                host.ipv4(),
                caller.caPath(),
                caller.certPath(),
                caller.keyPath(),
                route,
                body));
  }
}
