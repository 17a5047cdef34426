package dev.cairn.compat.data;

import static dev.cairn.compat.data.ApplicationData.EXPIRING;
import static dev.cairn.compat.data.ApplicationData.KEYSPACE;
import static dev.cairn.compat.data.ApplicationData.TTL;
import static dev.cairn.compat.data.ApplicationFixtureWriter.SHARED;
import static dev.cairn.compat.data.ApplicationFixtureWriter.keyFlag;
import static dev.cairn.compat.data.FixtureCluster.WRITTEN;
import static dev.cairn.compat.data.FixtureCluster.txnKey;
import static dev.cairn.compat.data.LocalServers.cairn;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.client.CairnClient;
import dev.cairn.client.saga.RunState;
import dev.cairn.client.saga.RunStatus;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.pd.PdServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.stream.Stream;
import kvproto.kvrpcpb.ScanLockRequest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Reads the backups, exports, saved metadata and saga records that [ApplicationFixtureWriter]
/// wrote with each release.
@Tag("full")
@ParameterizedClass
@MethodSource("fixtures")
final class ReleasedApplicationTest {
  /// After the saga leases have expired, and before the shared lock has.
  private static final Instant NOW = WRITTEN.plus(Duration.ofMinutes(5));

  @Parameter(0)
  private String release;

  @Parameter(1)
  private RawFormat format;

  @TempDir private Path temp;
  private Path root;

  static Stream<Arguments> fixtures() {
    return Releases.withFormats(Releases.WITH_APPLICATION);
  }

  @BeforeEach
  void unpack() throws IOException {
    root = Releases.unpack(release, "application.zip", format, temp);
  }

  @Test
  void theDataDirectoriesOpenAndUnfinishedSagasFinish() {
    try (var cluster = new FixtureCluster(root, format, NOW, NOW);
        var client = ApplicationData.connect(cluster)) {
      checkPairs(cluster, client, "", 3);
      if (cluster.hasTransactions()) {
        checkSharedLock(cluster);
        checkSagas(client);
      }
    }
  }

  @Test
  void theBackupsRestoreEachStep() throws IOException {
    var full = root.resolve("full");
    var point = "restore point --full " + full + " --log " + root.resolve("log") + keyFlag(root);
    var afterStep2 = Files.readString(root.resolve("after-step-2"));
    try (var cluster = emptyCluster()) {
      cairn(cluster.pd, point + " --to latest");
      cairn(cluster.pd, point + " --prefix step-2/ --to " + afterStep2);
      cairn(cluster.pd, "restore full --prefix step-1/ --storage " + full + keyFlag(root));
      try (var client = ApplicationData.connect(cluster)) {
        checkPairs(cluster, client, "", 3);
        checkPairs(cluster, client, "step-2/", 2);
        checkPairs(cluster, client, "step-1/", 1);
      }
    }
  }

  @Test
  void theExportsCanBeImported() {
    // The releases dated an export's expiry times by the host's clock, not by the cluster's.
    var now = Instant.now();
    try (var cluster = new FixtureCluster(temp.resolve("target"), format, now, now)) {
      if (format == RawFormat.V2) {
        cairn(cluster.pd, "ctl keyspace create " + KEYSPACE);
      }
      var command = "import" + ApplicationData.keyspaceFlag(format) + " ";
      cairn(cluster.pd, command + root.resolve("raw.jsonl"));
      if (cluster.hasTransactions()) {
        cairn(cluster.pd, command + root.resolve("txn.jsonl"));
      }
      try (var client = ApplicationData.connect(cluster)) {
        checkPairs(cluster, client, "", 3);
      }
    }
  }

  @Test
  void theSavedMetadataReplacesALostPd() throws IOException {
    Files.move(root.resolve("pd"), temp.resolve("lost-pd"));
    try (var pd = PdServer.start(LocalServers.envAt(NOW), LocalServers.pd(root.resolve("pd")))) {
      cairn(
          pd,
          "pd-recover --from-file %s --store-dirs %s"
              .formatted(root.resolve("pd.meta"), root.resolve("store")));
    }
    try (var cluster = new FixtureCluster(root, format, NOW, NOW);
        var client = ApplicationData.connect(cluster)) {
      assertThat(cairn(cluster.pd, "ctl config show")).containsPattern("max-replicas\\W+1\\b");
      checkPairs(cluster, client, "", 3);
    }
  }

  private FixtureCluster emptyCluster() {
    return new FixtureCluster(temp.resolve("target"), format, NOW, NOW);
  }

  private void checkPairs(FixtureCluster cluster, CairnClient client, String prefix, int steps) {
    assertThat(ApplicationData.readRaw(client, prefix)).isEqualTo(ApplicationData.after(steps));
    if (cluster.hasTransactions()) {
      assertThat(ApplicationData.readTxn(client, prefix)).isEqualTo(ApplicationData.after(steps));
    }
    if (format.hasExpiry()) {
      assertThat(client.raw().ttl(prefix + EXPIRING).orElseThrow())
          .isBetween(TTL.dividedBy(2), TTL);
    }
  }

  private static void checkSharedLock(FixtureCluster cluster) {
    var key = txnKey(SHARED);
    var scan =
        ScanLockRequest.newBuilder()
            .setContext(cluster.context(key))
            .setStartKey(key)
            .setEndKey(txnKey(SHARED + "0"))
            .setMaxVersion(NOW.toEpochMilli() << 18);
    assertThat(cluster.kv().kvScanLock(scan.build()).getLocksList())
        .singleElement()
        .satisfies(lock -> assertThat(lock.getSharedLockInfosList()).hasSize(2));
  }

  private static void checkSagas(CairnClient client) {
    var coordinator = new ApplicationSagas(client, false).coordinator;
    for (var state : RunState.values()) {
      var id = state.name().toLowerCase(Locale.ROOT);
      assertThat(coordinator.status(id).map(RunStatus::state)).contains(state);
    }
    var report = coordinator.recover();
    assertThat(report.skipped()).isEmpty();
    assertThat(report.resumed()).hasSize(3).allMatch(RunStatus::isFinished);
    var calls = client.txn().snapshot();
    // The barrier's record of the earlier charge keeps it from being repeated.
    assertThat(calls.get("calls/running")).contains("reserve charge");
    assertThat(calls.get("calls/confirming")).contains("try confirm");
    assertThat(calls.get("calls/compensating")).contains("reserve release");
  }
}
