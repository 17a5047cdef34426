package dev.cairn.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.backup.format.DefinitionsFile;
import dev.cairn.backup.format.JsonFile;
import dev.cairn.backup.storage.StorageConfig;
import dev.cairn.backup.storage.Storages;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.rpc.placement.DefinitionsClient;
import dev.cairn.rpc.tls.Credentials;
import dev.cairn.rpc.tls.KeyHashes;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Restores a backup that has a revoked key into a cluster with mutual TLS, which accepts that key.
final class RestoredRevocationIT {
  @RegisterExtension
  static final ClusterExtension CLUSTER =
      new ClusterExtension(RealCluster.withStores(1).tls("admin", "leaked").inProcess());

  private final RealCluster cluster = CLUSTER.cluster();
  private final String backup = cluster.home().resolve("backup").toString();

  @Test
  void theTargetRefusesARevokedKeyButIsNeverShutOutItself() {
    cairn("leaked", "txn", "put", "k", "secret").assertSuccess();
    cairn("admin", "backup", "full", "--storage", backup).assertSuccess();

    assertThat(restoreWithRevoked("admin").output()).contains("certificate of this command");
    assertThat(restoreWithRevoked(RealCluster.MEMBER).output()).contains("PD member", "store ");
    assertThat(restoreWithRevoked("leaked").checkedOutput()).doesNotContain("warning");

    assertThat(cairn("admin", "txn", "get", "old/k").checkedOutput()).contains("secret");
    assertThat(cairn("leaked", "txn", "get", "old/k", "--timeout=2s").output())
        .doesNotContain("secret");
  }

  private Command restoreWithRevoked(String name) {
    var env = SystemEnv.create();
    var file = cluster.home().resolve(name + ".pem").toString();
    var hash = KeyHashes.of(Credentials.readCertificates(file, env.disk()).getFirst());
    var item = new DefinitionsFile.Item(DefinitionsClient.REVOKED_KEY, hash, name);
    try (var storage = Storages.open(new StorageConfig(backup, ""), env)) {
      JsonFile.write(
          storage, DefinitionsFile.NAME, new DefinitionsFile(1, 2, List.of(), List.of(item)));
    }
    return cairn("admin", "restore", "full", "--storage", backup, "--into-prefix=old/");
  }

  private Command cairn(String caller, String... arguments) {
    return cluster.as(caller).cairn(Duration.ofMinutes(1), arguments);
  }
}
