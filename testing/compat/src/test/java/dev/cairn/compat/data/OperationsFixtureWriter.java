package dev.cairn.compat.data;

import static dev.cairn.compat.data.ApplicationData.KEYSPACE;
import static dev.cairn.compat.data.FixtureCluster.WRITTEN;
import static dev.cairn.compat.data.FixtureCluster.rawKey;
import static dev.cairn.compat.data.FixtureCluster.txnKey;

import com.google.protobuf.ByteString;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.client.CairnClient;
import dev.cairn.client.Range;
import dev.cairn.net.revocation.Revocations;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.rpc.tls.Tls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import kvproto.backup.BackupGrpc;
import kvproto.backup.BackupMeta;
import kvproto.backup.BackupRequest;
import kvproto.backup.CompressionType;
import kvproto.backup.RawRange;
import kvproto.kvrpcpb.APIVersion;
import kvproto.kvrpcpb.UnsafeDestroyRangeRequest;

/// Writes what release 0.4 added to the stored formats; run by `testing/compat/record-release` on a
/// release's jars. The directory `V2` has:
///
/// ```
/// pd, store, master.key        encrypted data directories, with a break in history, write fences,
///                              a revoked key, a token, idempotency records, a standby's raw
///                              checkpoint, and a gateway's kept message and OTLP point
/// pd-with-schedule             an earlier copy of pd, with a backup schedule
/// scheduled                    that schedule's catalog, full backup and log
/// br-raw, br-txn               backups in BR's format
/// gateway.toml, mapping.toml   the files with which the gateway's data was written
/// token                        the token's secret
/// watch-position               a checkpoint from before the break, and its source
/// ```
///
/// The process halts at the end, so the last writes are only in the Raft logs.
final class OperationsFixtureWriter {
  private static final Path ROOT = Path.of("V2");

  private final FixtureCluster cluster;

  private OperationsFixtureWriter(FixtureCluster cluster) {
    this.cluster = cluster;
  }

  /// Writes into the working directory, by relative paths.
  static void main() throws IOException, InterruptedException {
    FixtureWriter.haltOnFailure();
    Files.createDirectory(ROOT);
    Files.writeString(ROOT.resolve("master.key"), "0123456789abcdef".repeat(4));
    try (var cluster = OperationsData.start(ROOT, WRITTEN)) {
      new OperationsFixtureWriter(cluster).writeBackups();
    }
    copy(ROOT.resolve("pd"), ROOT.resolve("pd-with-schedule"));
    // As a server does for `cairn cert revoke`, which itself needs a cluster with TLS.
    for (var server : List.of("pd", "store")) {
      Revocations.load(Tls.NONE, SystemEnv.create().disk(), ROOT.resolve(server))
          .add(OperationsData.REVOKED);
    }
    new OperationsFixtureWriter(OperationsData.start(ROOT, WRITTEN.plusSeconds(120)))
        .writeRecords();
    Runtime.getRuntime().halt(0);
  }

  private void writeBackups() throws IOException {
    run("ctl config set max-replicas 1");
    run("ctl config set merge-schedule-limit 0");
    try (var client = FeatureData.connect(cluster, "DEFAULT")) {
      ApplicationData.write(cluster, client, 1);
      writeBrBackups();
      run(
          "backup schedule set --wait --interval 2d --retention 9d --storage "
              + ROOT.resolve("scheduled"));
      ApplicationData.write(cluster, client, 2);
      run("log flush");
    }
  }

  private void writeBrBackups() throws IOException {
    var range =
        RawRange.newBuilder().setStartKey(rawKey("a")).setEndKey(rawKey("z")).setCf("default");
    writeBrBackup(
        "br-raw",
        BackupRequest.newBuilder()
            .setIsRawKv(true)
            .setStartKey(range.getStartKey())
            .setEndKey(range.getEndKey())
            .setCf(range.getCf())
            .setDstApiVersion(APIVersion.V2),
        BackupMeta.newBuilder().setIsRawKv(true).addRawRanges(range));
    long now = PdClient.await(cluster.client.pd().timestamp());
    writeBrBackup(
        "br-txn",
        BackupRequest.newBuilder().setEndVersion(now),
        BackupMeta.newBuilder().setIsTxnKv(true).setEndVersion(now));
  }

  /// The store writes the data files. The manifest is BR's part.
  private void writeBrBackup(String name, BackupRequest.Builder request, BackupMeta.Builder meta)
      throws IOException {
    var directory = Files.createDirectory(ROOT.resolve(name)).toAbsolutePath();
    request.setClusterId(cluster.pd.clusterId()).setCompressionType(CompressionType.ZSTD);
    request.getStorageBackendBuilder().getLocalBuilder().setPath(directory.toString());
    BackupGrpc.newBlockingStub(cluster.kv().getChannel())
        .backup(request.build())
        .forEachRemaining(response -> {
          FixtureWriter.check(response);
          meta.addAllFiles(response.getFilesList()).setApiVersion(response.getApiVersion());
        });
    meta.setClusterId(request.getClusterId()).setDdls(ByteString.copyFromUtf8("[]"));
    Files.write(directory.resolve("backupmeta"), meta.build().toByteArray());
  }

  private void writeRecords() throws IOException, InterruptedException {
    // The schedule would make a later test write to the recorded path.
    run("backup schedule remove");
    var client = FeatureData.connect(cluster, "DEFAULT");
    writeStandby(KEYSPACE);
    writeStandby("moved");
    LocalServers.cairn(FeatureData.replicate(cluster, "moved") + " --cut-over");
    Files.writeString(
        ROOT.resolve("token"), run("token create app").lines().findFirst().orElseThrow());
    try (var http = new HttpResponses(cluster)) {
      http.send(OperationsData.FAILED_COMMIT);
      http.send(OperationsData.APPLIED_PUT);
    }
    GatewayData.writeFiles(ROOT);
    new GatewayData(ROOT, client).deliverBadMessageAndPoint();
    // Late, because the store refuses it until it has noticed the end of the log backup.
    writeBreak(client);
    ApplicationData.write(cluster, client, 3);
  }

  private void writeBreak(CairnClient client) throws IOException {
    try (var watch = client.watch(Range.prefix("destroyed"))) {
      client.txn().execute(txn -> txn.put("destroyed", "1"));
      long checkpoint = watch.next().checkpoint().orElseThrow();
      Files.writeString(ROOT.resolve("watch-position"), checkpoint + "@" + watch.source());
    }
    var destroy =
        UnsafeDestroyRangeRequest.newBuilder().setStartKey(txnKey("d")).setEndKey(txnKey("e"));
    FixtureWriter.check(cluster.kv().unsafeDestroyRange(destroy.build()));
  }

  /// Leaves a fenced standby that has a raw checkpoint, and then misses a raw write.
  private void writeStandby(String keyspace) {
    run("ctl keyspace create " + keyspace);
    run("ctl keyspace create " + keyspace + "-standby");
    try (var primary = FeatureData.connect(cluster, keyspace)) {
      primary.raw().put("copied", "1");
      FeatureFixtureWriter.replicateUntil(cluster, keyspace, " s, raw keys ");
      primary.raw().put("missed", "2");
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    try (var files = Files.walk(from)) {
      for (var file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }

  private String run(String command) {
    return LocalServers.cairn(cluster.pd, command);
  }
}
