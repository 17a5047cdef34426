package dev.cairn.compat.data;

import static dev.cairn.compat.data.LocalServers.cairn;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.engine.replicated.RawFormat;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Restores what release 0.4 backed up after a recovery of PD. Its commands wrote `recovered.zip`
/// on a playground with API V2:
///
/// 1. Create the keyspace `shop`, and put `k` = `old`.
/// 2. Run `pd-recover --from-old-member`.
/// 3. Create `billing`, put `k` = `full`, and run `backup schedule set --wait`.
/// 4. Create `later`, put `k` = `log` as a raw key there and in a transaction in `billing`, and run
///    `log flush`.
@Tag("full")
final class RecoveredBackupTest {
  private static final Instant AFTERWARDS = Instant.parse("2027-01-02T09:00:00Z");

  @Test
  void theFullBackupAndTheLogRestoreWithTheirKeyspaceIds(@TempDir Path temp) throws IOException {
    var root = Releases.unpack("0.4", "recovered.zip", RawFormat.V2, temp);
    var storage = root.resolve("scheduled");
    try (var cluster = new FixtureCluster(root, RawFormat.V2, AFTERWARDS, AFTERWARDS)) {
      var pd = cluster.pd;
      cairn(pd, "restore full --storage " + storage.resolve("full-20270102T085425Z-dc708e3b"));
      assertThat(cairn(pd, "txn get k --keyspace shop")).isEqualTo("old\n");
      assertThat(cairn(pd, "txn get k --keyspace billing")).isEqualTo("full\n");

      cairn(pd, "restore point --to latest --prefix p/ --storage " + storage);
      assertThat(cairn(pd, "txn get p/k --keyspace billing")).isEqualTo("log\n");
      assertThat(cairn(pd, "raw get p/k --keyspace later")).isEqualTo("log\n");
      assertThat(cairn(pd, "ctl keyspace"))
          .containsPattern("10001 +billing")
          .containsPattern("10002 +later");
    }
  }
}
