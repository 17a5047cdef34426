package dev.cairn.compat.data;

import static dev.cairn.compat.data.FixtureCluster.WRITTEN;
import static dev.cairn.compat.data.FixtureCluster.bytes;

import dev.cairn.cli.Main;
import dev.cairn.cli.terminal.Console;
import dev.cairn.client.CairnClient;
import dev.cairn.client.Range;
import dev.cairn.engine.replicated.RawFormat;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.RawDeleteRangeRequest;

/// Writes what release 0.5 added to the stored formats; run by `testing/compat/record-release` on a
/// release's jars. The directory `V1` has:
///
/// ```
/// pd, store            data directories with the claims of two histories, a token that expires,
///                      an unfinished undo and an unfinished restore
/// scheduled            a schedule's two histories, before and after a recovery of PD
/// parts                a full backup whose manifest is in parts
/// damaged, damaged-log a full backup and a log that record a damaged key
/// first-history        a time in the first history
/// undo-time            the `--at` of the unfinished undo
/// ```
final class RecoveryFixtureWriter {
  static final String UNDONE = "undone/";

  /// More than one batch of an undo.
  static final int UNDONE_KEYS = 1100;

  private static final Path ROOT = Path.of("V1");

  /// With bounds of [#LONG_KEY_BYTES], so many Regions fill a part of a manifest.
  private static final int LONG_KEY_REGIONS = 24;

  private static final int LONG_KEY_BYTES = 6000;

  private final FixtureCluster cluster;
  private final CairnClient client;

  private RecoveryFixtureWriter(FixtureCluster cluster) {
    this.cluster = cluster;
    client = ApplicationData.connect(cluster);
  }

  /// Writes into the working directory, by relative paths.
  static void main() throws IOException {
    FixtureWriter.haltOnFailure();
    try (var cluster = new FixtureCluster(ROOT, RawFormat.V1, WRITTEN, WRITTEN)) {
      var writer = new RecoveryFixtureWriter(cluster);
      writer.writeHistories();
      writer.writeManifestParts();
      writer.writeDamagedKey();
      writer.interruptUndo();
      writer.interruptRestore();
      writer.run("token create app --ttl 30d");
    }
    Runtime.getRuntime().halt(0);
  }

  private void writeHistories() throws IOException {
    run("ctl config set max-replicas 1");
    run("ctl config set merge-schedule-limit 0");
    ApplicationData.write(cluster, client, 1);
    run("backup schedule set --wait --storage " + ROOT.resolve("scheduled"));
    ApplicationData.write(cluster, client, 2);
    // The log dates raw writes afterwards, at the latest in a flush.
    run("log flush");
    Files.writeString(ROOT.resolve("first-history"), Long.toString(client.txn().timestamp()));
    run("log flush");
    run("pd-recover --from-old-member");
    await(() ->
        LocalServers.cairn("backup list --storage " + ROOT.resolve("scheduled"))
                .split("full-", -1)
                .length
            > 2);
    await(() -> succeeds("backup schedule status"));
    ApplicationData.write(cluster, client, 3);
    run("log flush");
    // The schedule would make a later test write to the recorded path.
    run("backup schedule remove");
  }

  private void writeManifestParts() {
    for (int i = 0; i < LONG_KEY_REGIONS; i++) {
      run("ctl split --txn long/" + i + "-".repeat(LONG_KEY_BYTES));
    }
    run("backup full --storage " + ROOT.resolve("parts"));
  }

  /// Deletes a long value before its commit, which release 0.5 lets a raw call do.
  private void writeDamagedKey() {
    var key = bytes("damaged");
    var context = cluster.context(key);
    long startTs = client.txn().timestamp();
    var put = Mutation.newBuilder().setKey(key).setValue(bytes(FixtureCluster.LONG_VALUE));
    var prewrite =
        PrewriteRequest.newBuilder().setContext(context).addMutations(put).setPrimaryLock(key);
    FixtureWriter.check(
        cluster.kv().kvPrewrite(prewrite.setStartVersion(startTs).setLockTtl(60_000).build()));
    var delete = RawDeleteRangeRequest.newBuilder().setContext(context).setStartKey(key);
    FixtureWriter.check(cluster.kv().rawDeleteRange(delete.setEndKey(bytes("damagee")).build()));
    run("log start --storage " + ROOT.resolve("damaged-log"));
    var commit =
        CommitRequest.newBuilder().setContext(context).addKeys(key).setStartVersion(startTs);
    FixtureWriter.check(
        cluster.kv().kvCommit(commit.setCommitVersion(client.txn().timestamp()).build()));
    fails("backup full --storage " + ROOT.resolve("damaged"));
    client.raw().put("after-damage", "1");
    run("log flush");
    run("log stop");
  }

  /// A lock on the last key stops the undo after its first batch.
  private void interruptUndo() throws IOException {
    client
        .txn()
        .execute(txn -> {
          for (int i = 0; i < UNDONE_KEYS; i++) {
            txn.put(UNDONE + (UNDONE_KEYS + i), "kept");
          }
        });
    long time = client.txn().timestamp();
    Files.writeString(ROOT.resolve("undo-time"), Long.toString(time));
    run("txn delete --prefix " + UNDONE);
    try (var blocker = client.txn().beginPessimistic()) {
      var _ = blocker.getForUpdate(UNDONE + (2 * UNDONE_KEYS - 1));
      fails("undo --yes --timeout 2s --prefix " + UNDONE + " --at " + time);
    }
    if (client.txn().snapshot().scan(Range.prefix(UNDONE)).toList().isEmpty()) {
      throw new IllegalStateException("the undo has written nothing");
    }
  }

  /// The command fails when it reports the end of its load, and so before it verifies.
  private void interruptRestore() {
    var output =
        new PrintWriter(Writer.nullWriter()) {
          @Override
          public void print(String line) {
            if (line.startsWith("restore ")) {
              throw new IllegalStateException("interrupted");
            }
          }
        };
    var line =
        "restore full --into-prefix restored/ --storage %s --pd %s"
            .formatted(ROOT.resolve("parts"), cluster.pd.clientAddress());
    if (Main.run(new Console(output, output), line.split(" ", -1)) == 0) {
      throw new IllegalStateException("the restore was not interrupted");
    }
  }

  private static void await(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
    }
  }

  private void fails(String command) {
    if (succeeds(command)) {
      throw new IllegalStateException("succeeded: " + command);
    }
  }

  private boolean succeeds(String command) {
    try {
      run(command);
      return true;
    } catch (IllegalStateException _) {
      return false;
    }
  }

  private String run(String command) {
    return LocalServers.cairn(cluster.pd, command);
  }
}
