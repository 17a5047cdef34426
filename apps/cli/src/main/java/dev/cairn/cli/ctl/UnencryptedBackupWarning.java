package dev.cairn.cli.ctl;

import dev.cairn.backup.storage.StorageConfig;
import dev.cairn.base.error.CairnException;
import dev.cairn.cli.raw.ClusterFlags;
import dev.cairn.cli.terminal.Console;
import dev.cairn.net.http.JsonHttpClient;
import dev.cairn.net.json.Json;
import dev.cairn.tools.io.PdHttpClient;
import java.io.IOException;
import java.time.Duration;

/// Warns of a backup that would expose data which the cluster encrypts at rest.
public final class UnencryptedBackupWarning {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final String ROUTE = "/encryption?summary";

  private UnencryptedBackupWarning() {}

  public static void print(ClusterFlags cluster, StorageConfig storage, Console console) {
    if (!storage.isEncrypted() && isEncrypted(cluster)) {
      console.note(
          "warning: the cluster's data is encrypted, but these backups are not encrypted; use --key-file with a new location, or add sse=aws:kms to an S3 URL");
    }
  }

  /// Asks PD and one store. A backup needs neither route, so a failure only omits the warning.
  private static boolean isEncrypted(ClusterFlags cluster) {
    try (var http = new JsonHttpClient(TIMEOUT, cluster.tls())) {
      var pd = new PdHttpClient(cluster.pd(), http);
      if (!pd.get(ROUTE).path("master_key").asText().isEmpty()) {
        return true;
      }
      var store = StoreStatusClient.of(pd, http, null).getFirst();
      return !Json.MAPPER.readTree(store.get(ROUTE)).path("master_key").asText().isEmpty();
    } catch (CairnException | IOException _) {
      return false;
    }
  }
}
