package dev.cairn.compat.data;

import static dev.cairn.compat.data.ApplicationData.EXPIRING;
import static dev.cairn.compat.data.ApplicationData.KEYSPACE;
import static dev.cairn.compat.data.ApplicationData.TTL;
import static dev.cairn.compat.data.FixtureCluster.WRITTEN;
import static dev.cairn.compat.data.FixtureCluster.txnKey;
import static dev.cairn.compat.data.LocalServers.cairn;

import dev.cairn.client.CairnClient;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.rpc.placement.PdClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.Op;
import kvproto.kvrpcpb.PessimisticLockRequest;

/// Writes what a cluster of release 0.2 or later leaves behind when an application uses it; run by
/// `testing/compat/record-release` on a release's jars. There is one directory per raw format:
///
/// ```
/// pd, store               data directories, with a keyspace, saga records and a shared lock
/// full                    a full backup after step 1 of ApplicationData; encrypted in API V2
/// log                     a log backup of all three steps; encrypted in API V2
/// after-step-2            a timestamp between steps 2 and 3
/// raw.jsonl, txn.jsonl    exports after step 3
/// pd.meta                 PD's saved metadata
/// ```
final class ApplicationFixtureWriter {
  /// The key of the shared lock, in the default keyspace.
  static final String SHARED = "shared";

  private final FixtureCluster cluster;
  private final CairnClient client;
  private final Path root;

  private ApplicationFixtureWriter(FixtureCluster cluster, CairnClient client, Path root) {
    this.cluster = cluster;
    this.client = client;
    this.root = root;
  }

  /// Writes into the working directory, by relative paths.
  static void main() throws IOException {
    for (var format : RawFormat.values()) {
      var root = Path.of(format.name());
      try (var cluster = new FixtureCluster(root, format, WRITTEN, WRITTEN)) {
        cairn(cluster.pd, "ctl config set max-replicas 1");
        if (format == RawFormat.V2) {
          cairn(cluster.pd, "ctl keyspace create " + KEYSPACE);
          Files.writeString(root.resolve("key"), "0123456789abcdef".repeat(4));
        }
        try (var client = ApplicationData.connect(cluster)) {
          new ApplicationFixtureWriter(cluster, client, root).write();
        }
      }
    }
  }

  /// The flag with the backups' key, if they are encrypted.
  static String keyFlag(Path root) {
    return Files.exists(root.resolve("key")) ? " --key-file " + root.resolve("key") : "";
  }

  private void write() throws IOException {
    writeBackups();
    var keyspace = ApplicationData.keyspaceFlag(cluster.format);
    if (cluster.hasTransactions()) {
      run("export --txn --prefix " + ApplicationData.TXN + keyspace + " " + file("txn.jsonl"));
      new ApplicationSagas(client, true).writeRuns();
      lockShared();
      lockShared();
    }
    var prefix = cluster.format == RawFormat.V1 ? " --prefix " + ApplicationData.RAW : "";
    run("export --raw" + prefix + keyspace + " " + file("raw.jsonl"));
    run("ctl metadata save " + file("pd.meta"));
  }

  private void writeBackups() throws IOException {
    run("log start --storage " + file("log") + keyFlag(root));
    ApplicationData.write(cluster, client, 1);
    if (cluster.format.hasExpiry()) {
      client.raw().put(EXPIRING, "value", TTL);
    }
    run("backup full --storage " + file("full") + keyFlag(root));
    ApplicationData.write(cluster, client, 2);
    run("log flush");
    Files.writeString(root.resolve("after-step-2"), Long.toString(timestamp()));
    ApplicationData.write(cluster, client, 3);
    run("log flush");
    // A running task would make a later test write to the recorded path.
    run("log stop");
  }

  private void lockShared() {
    long startTs = timestamp();
    var key = txnKey(SHARED);
    var request =
        PessimisticLockRequest.newBuilder()
            .setContext(cluster.context(key))
            .setStartVersion(startTs)
            .setForUpdateTs(startTs)
            .setPrimaryLock(txnKey("primary"))
            .setLockTtl(Duration.ofDays(1).toMillis())
            .addMutations(Mutation.newBuilder().setOp(Op.SharedPessimisticLock).setKey(key));
    FixtureWriter.check(cluster.kv().kvPessimisticLock(request.build()));
  }

  private long timestamp() {
    return PdClient.await(cluster.client.pd().timestamp());
  }

  private Path file(String name) {
    return root.resolve(name);
  }

  private void run(String command) {
    cairn(cluster.pd, command);
  }
}
