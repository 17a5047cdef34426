package dev.cairn.compat.data;

import static dev.cairn.compat.data.LocalServers.cairn;
import static dev.cairn.compat.data.RecoveryFixtureWriter.UNDONE;
import static dev.cairn.compat.data.RecoveryFixtureWriter.UNDONE_KEYS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.client.CairnClient;
import dev.cairn.client.Range;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.rpc.placement.AccessTokens;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.FieldSource;

/// Reads what [RecoveryFixtureWriter] wrote with each release.
@ParameterizedClass
@FieldSource("dev.cairn.compat.data.Releases#WITH_HISTORIES")
@Tag("full")
final class ReleasedRecoveryTest {
  /// While the unfinished undo still holds back GC.
  private static final Instant NOW = FixtureCluster.WRITTEN.plus(Duration.ofMinutes(20));

  @Parameter private String release;
  @TempDir private Path temp;
  private Path root;

  @BeforeEach
  void unpack() throws IOException {
    root = Releases.unpack(release, "histories.zip", RawFormat.V1, temp);
  }

  @Test
  void theUnfinishedCommandsContinueAndATokenKeepsItsExpiry() throws IOException {
    assertThat(root.resolve("store/backup-claims")).exists();
    try (var cluster = new FixtureCluster(root, RawFormat.V1, NOW, NOW);
        var client = ApplicationData.connect(cluster)) {
      checkPairs(client, "", 3);

      var time = Files.readString(root.resolve("undo-time"));
      assertThat(cairn(cluster.pd, "undo --yes --prefix " + UNDONE + " --at " + time))
          .contains("Continuing the unfinished undo");
      assertThat(client.txn().snapshot().scan(Range.prefix(UNDONE))).hasSize(UNDONE_KEYS);

      cairn(cluster.pd, "restore full --into-prefix restored/ --storage " + root.resolve("parts"));
      checkPairs(client, "restored/", 3);
      assertThat(cairn(cluster.pd, "restore abort")).contains("no unfinished restore");

      var tokens = new AccessTokens(cluster.client.pd());
      var token = tokens.find("").getFirst();
      assertThat(token.expires())
          .isBetween(NOW.plus(Duration.ofDays(29)), NOW.plus(Duration.ofDays(30)));
      assertThat(tokens.creations()).containsOnlyKeys(token.id());
    }
  }

  @Test
  void eachHistoryAndTheManifestInPartsRestoreAndDamageIsStillReported() throws IOException {
    assertThat(root.resolve("parts/manifest")).isNotEmptyDirectory();
    try (var cluster = new FixtureCluster(temp.resolve("target"), RawFormat.V1, NOW, NOW);
        var client = ApplicationData.connect(cluster)) {
      var point = "restore point --storage " + root.resolve("scheduled");
      cairn(
          cluster.pd,
          point + " --into-prefix first/ --to " + Files.readString(root.resolve("first-history")));
      checkPairs(client, "first/", 2);
      cairn(cluster.pd, point + " --into-prefix latest/ --to latest");
      checkPairs(client, "latest/", 3);
      cairn(cluster.pd, "restore full --into-prefix parts/ --storage " + root.resolve("parts"));
      checkPairs(client, "parts/", 3);

      var damaged =
          "restore point --into-prefix damaged/ --to latest --full %s --log %s"
              .formatted(root.resolve("damaged"), root.resolve("damaged-log"));
      assertThatThrownBy(() -> cairn(cluster.pd, damaged))
          .hasMessageContaining("were damaged in the cluster");
      cairn(cluster.pd, damaged + " --allow-incomplete");
      checkPairs(client, "damaged/", 3);
      assertThat(client.raw().get("damaged/after-damage")).contains("1");
    }
  }

  private static void checkPairs(CairnClient client, String prefix, int steps) {
    assertThat(ApplicationData.readRaw(client, prefix)).isEqualTo(ApplicationData.after(steps));
    assertThat(ApplicationData.readTxn(client, prefix)).isEqualTo(ApplicationData.after(steps));
  }
}
