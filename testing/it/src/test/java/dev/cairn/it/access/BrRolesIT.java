package dev.cairn.it.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.cairn.benchmarks.br.BrChecksum;
import dev.cairn.benchmarks.br.BrClient;
import dev.cairn.benchmarks.br.BrStorage;
import dev.cairn.it.cluster.ExternalProgram;
import dev.cairn.it.cluster.GoExamples;
import dev.cairn.it.cluster.RealCluster;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import kvproto.backup.BackupGrpc;
import kvproto.backup.BackupMeta;
import kvproto.backup.BackupRequest;
import kvproto.import_sstpb.DownloadRequest;
import kvproto.import_sstpb.ImportSSTGrpc;
import kvproto.import_sstpb.MultiIngestRequest;
import kvproto.import_sstpb.RewriteRule;
import kvproto.import_sstpb.SSTMeta;
import kvproto.import_sstpb.SetDownloadSpeedLimitRequest;
import kvproto.kvrpcpb.APIVersion;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// BR with mutual TLS, roles and keyspaces.
@Tag("soak")
final class BrRolesIT {
  private static final String LONG_VALUE = "long".repeat(100);

  @TempDir private Path home;

  @Test
  void onlyAnAdminBacksUpAndRestores() throws IOException {
    try (var cluster = new RolesFixture();
        var br =
            new BrClient(
                cluster.leader().address(),
                cluster.as("admin").tls(),
                APIVersion.V2,
                RealCluster.DEADLINE)) {
      try (var client = cluster.client("one", "one")) {
        client
            .txn()
            .execute(txn -> {
              txn.put("old/1", "short");
              txn.put("old/2", LONG_VALUE);
            });
      }
      var rule = BrClient.rule(RolesFixture.key('x', 1, "old/"), RolesFixture.key('x', 2, "new/"));
      var storage = BrStorage.local(home.resolve("backup"));
      var meta = br.backUpTables(storage, List.of(rule.getOldKeyPrefix()), 0);
      for (var name : List.of("viewer", "reader", "monitor", "one", "two", "stranger")) {
        assertRefused(cluster, name, storage, meta, rule);
      }
      assertThat(br.checksum(rule.getNewKeyPrefix(), rule.getOldKeyPrefix(), br.timestamp()))
          .isEqualTo(BrChecksum.EMPTY);
      assertThat(home.resolve("refused")).doesNotExist();

      br.restoreTables(storage, meta, List.of(rule));
      br.verify(meta, rule);
      assertThat(readWithGo(cluster, "scan new/ new0")).contains("-> [short " + LONG_VALUE + "]");
    }
  }

  private void assertRefused(
      RolesFixture cluster, String name, BrStorage storage, BackupMeta meta, RewriteRule rule) {
    var channel = cluster.storeChannel(name, false);
    var backup =
        BackupRequest.newBuilder()
            .setClusterId(meta.getClusterId())
            .setEndVersion(meta.getEndVersion())
            .setStartKey(RolesFixture.key('x', 1, ""))
            .setEndKey(RolesFixture.key('x', 2, ""))
            .setStorageBackend(BrStorage.local(home.resolve("refused")).backend())
            .build();
    var download =
        DownloadRequest.newBuilder()
            .setStorageBackend(storage.backend())
            .setName(meta.getFiles(0).getName())
            .setRewriteRule(rule)
            .build();
    var limit = SetDownloadSpeedLimitRequest.newBuilder().setSpeedLimit(1).build();
    var ingest =
        MultiIngestRequest.newBuilder()
            .setContext(cluster.context(rule.getNewKeyPrefix()))
            .addSsts(SSTMeta.newBuilder().setUuid(ByteString.fromHex("01".repeat(16))))
            .build();
    var importer = ImportSSTGrpc.newBlockingStub(channel);
    assertDenied(name, () -> BackupGrpc.newBlockingStub(channel).backup(backup).next());
    assertDenied(name, () -> importer.download(download));
    assertDenied(name, () -> importer.setDownloadSpeedLimit(limit));
    assertDenied(name, () -> importer.multiIngest(ingest));
  }

  private static void assertDenied(String name, Callable<?> call) {
    assertThatThrownBy(call::call, "a call by %s", name)
        .isInstanceOfSatisfying(
            StatusRuntimeException.class,
            denied ->
                assertThat(denied.getStatus().getCode()).isEqualTo(Status.Code.PERMISSION_DENIED));
  }

  private String readWithGo(RolesFixture cluster, String operation) {
    GoExamples.build(
        Path.of("src/test/go/reader.go").toAbsolutePath().toString(), cluster.servers.home());
    var pd = cluster.leader().address();
    try (var reader =
        ExternalProgram.start(
            cluster.file("reader"), pd, cluster.file(""), "two", "two", operation)) {
      return reader.awaitSuccess(RealCluster.DEADLINE);
    }
  }
}
