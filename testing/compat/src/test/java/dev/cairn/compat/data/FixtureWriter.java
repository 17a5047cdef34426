package dev.cairn.compat.data;

import static dev.cairn.compat.data.FixtureCluster.LONG_VALUE;
import static dev.cairn.compat.data.FixtureCluster.PREFIXES;
import static dev.cairn.compat.data.FixtureCluster.TS;
import static dev.cairn.compat.data.FixtureCluster.WRITTEN;
import static dev.cairn.compat.data.FixtureCluster.bytes;
import static dev.cairn.compat.data.FixtureCluster.rawKey;
import static dev.cairn.compat.data.FixtureCluster.txnKey;
import static dev.cairn.compat.data.LocalServers.ctl;

import com.google.common.base.Throwables;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.cairn.cli.terminal.Console;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.rpc.placement.PdClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import kvproto.etcdserverpb.PutRequest;
import kvproto.kvrpcpb.BatchRollbackRequest;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.Op;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.RawDeleteRequest;
import kvproto.kvrpcpb.RawPutRequest;
import kvproto.pdpb.AdvanceTxnSafePointRequest;
import kvproto.pdpb.UpdateGCSafePointRequest;
import kvproto.pdpb.UpdateServiceGCSafePointRequest;

/// Writes the data directories that `ReleasedDataTest` opens; run by
/// `testing/compat/record-release` on a release's jars. Writes every kind of data twice: once
/// before a clean stop ("flushed"), and once before the process halts ("tail"), so that this data
/// is in the Raft logs only.
final class FixtureWriter {
  private final FixtureCluster cluster;

  private FixtureWriter(FixtureCluster cluster) {
    this.cluster = cluster;
  }

  /// Writes into the working directory, by relative paths.
  static void main() throws IOException {
    haltOnFailure();
    for (var format : RawFormat.values()) {
      var root = Path.of(format.name());
      try (var cluster = new FixtureCluster(root, format, WRITTEN, WRITTEN)) {
        var writer = new FixtureWriter(cluster);
        writer.configure();
        writer.split();
        writer.write("flushed");
      }
      var later = WRITTEN.plusSeconds(60);
      var cluster = new FixtureCluster(root, format, later, later);
      new FixtureWriter(cluster).write("tail");
      Files.writeString(root.resolve("topology"), cluster.topology());
      Files.writeString(
          root.resolve("last-id"), PdClient.await(cluster.client.pd().allocateId()).toString());
      Files.writeString(
          root.resolve("last-timestamp"),
          PdClient.await(cluster.client.pd().timestamp()).toString());
      cluster.client.close();
    }
    Runtime.getRuntime().halt(0);
  }

  /// The threads of a cluster that is left running would keep the process alive.
  static void haltOnFailure() {
    Thread.setDefaultUncaughtExceptionHandler((_, failure) -> {
      Console.system()
          .note("cannot write the fixture: " + Throwables.getStackTraceAsString(failure));
      Runtime.getRuntime().halt(1);
    });
  }

  private void configure() {
    ctl(cluster.pd, "config set max-replicas 1");
    ctl(cluster.pd, "config set merge-schedule-limit 0");
    ctl(cluster.pd, "store label " + cluster.store.storeId() + " zone=north");
    cluster.store.settings().change(Map.of("slow-log-threshold", "7s"));
    check(
        cluster
            .pdCalls()
            .updateServiceGCSafePoint(
                UpdateServiceGCSafePointRequest.newBuilder()
                    .setHeader(cluster.header())
                    .setServiceId(bytes("backup"))
                    .setSafePoint(TS + 5)
                    .setTTL(Duration.ofDays(1).toSeconds())
                    .build())
            .getHeader());
    check(
        cluster
            .pdCalls()
            .advanceTxnSafePoint(
                AdvanceTxnSafePointRequest.newBuilder()
                    .setHeader(cluster.header())
                    .setTarget(TS + 1)
                    .build())
            .getHeader());
    check(
        cluster
            .pdCalls()
            .updateGCSafePoint(
                UpdateGCSafePointRequest.newBuilder()
                    .setHeader(cluster.header())
                    .setSafePoint(TS)
                    .build())
            .getHeader());
  }

  private void split() {
    var keys =
        Stream.of(rawKey("g"), rawKey("p"), txnKey("g"), txnKey("p"))
            .map(FixtureCluster::encoded)
            .toList();
    long percent = PdClient.await(cluster.client.pd().splitRegions(keys, 20, false));
    if (percent != 100) {
      throw new IllegalStateException("only " + percent + "% of the splits finished");
    }
  }

  private void write(String phase) {
    for (var prefix : PREFIXES) {
      var name = prefix + "/" + phase;
      writeRaw(name);
      if (cluster.hasTransactions()) {
        writeTransactions(name);
      }
    }
    for (var value : List.of("first", "second")) {
      check(
          cluster
              .etcd()
              .put(
                  PutRequest.newBuilder()
                      .setKey(bytes("/app/" + phase))
                      .setValue(bytes(value + " etcd value " + phase))
                      .build()));
    }
  }

  private void writeRaw(String name) {
    put(name + "/plain", Duration.ZERO);
    put(name + "/deleted", Duration.ZERO);
    var deleted = rawKey(name + "/deleted");
    check(
        cluster
            .kv()
            .rawDelete(
                RawDeleteRequest.newBuilder()
                    .setContext(cluster.context(deleted))
                    .setKey(deleted)
                    .build()));
    if (cluster.format.hasExpiry()) {
      put(name + "/ttl-hour", Duration.ofHours(1));
      put(name + "/ttl-day", Duration.ofDays(1));
    }
  }

  private void put(String name, Duration ttl) {
    var key = rawKey(name);
    check(
        cluster
            .kv()
            .rawPut(
                RawPutRequest.newBuilder()
                    .setContext(cluster.context(key))
                    .setKey(key)
                    .setValue(bytes("value of " + name))
                    .setTtl(ttl.toSeconds())
                    .build()));
  }

  private void writeTransactions(String name) {
    var versions = txnKey(name + "/versions");
    prewrite(versions, Op.Put, "short", TS + 10);
    commit(versions, TS + 10);
    prewrite(versions, Op.Put, LONG_VALUE, TS + 20);
    commit(versions, TS + 20);
    prewrite(versions, Op.Del, "", TS + 30);
    commit(versions, TS + 30);
    var aborted = txnKey(name + "/aborted");
    prewrite(aborted, Op.Put, "never committed", TS + 40);
    check(
        cluster
            .kv()
            .kvBatchRollback(
                BatchRollbackRequest.newBuilder()
                    .setContext(cluster.context(aborted))
                    .addKeys(aborted)
                    .setStartVersion(TS + 40)
                    .build()));
    prewrite(txnKey(name + "/locked"), Op.Put, LONG_VALUE, TS + 50);
  }

  private void prewrite(ByteString key, Op op, String value, long startTs) {
    check(
        cluster
            .kv()
            .kvPrewrite(
                PrewriteRequest.newBuilder()
                    .setContext(cluster.context(key))
                    .addMutations(
                        Mutation.newBuilder().setOp(op).setKey(key).setValue(bytes(value)))
                    .setPrimaryLock(key)
                    .setStartVersion(startTs)
                    .setLockTtl(Duration.ofDays(1).toMillis())
                    .build()));
  }

  private void commit(ByteString key, long startTs) {
    check(
        cluster
            .kv()
            .kvCommit(
                CommitRequest.newBuilder()
                    .setContext(cluster.context(key))
                    .addKeys(key)
                    .setStartVersion(startTs)
                    .setCommitVersion(startTs + 1)
                    .build()));
  }

  static void check(Message response) {
    if (response.getAllFields().keySet().stream()
        .anyMatch(field -> field.getName().contains("error"))) {
      throw new IllegalStateException("request failed: " + response);
    }
  }
}
