package dev.cairn.cli.feed;

import static dev.cairn.cli.feed.StandbyPair.await;
import static dev.cairn.cli.feed.StandbyPair.cairn;
import static dev.cairn.cli.feed.StandbyPair.isWritable;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.client.CairnClient;
import dev.cairn.embedded.EmbeddedCluster;
import dev.cairn.tools.fence.WriteFence;
import dev.cairn.tools.fence.WriteFences;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import kvproto.kvrpcpb.APIVersion;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.CommitResponse;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.Op;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.tikvpb.TikvGrpc;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Cut-overs with write fences: other commands at the same time, and all keyspaces at once.
@Timeout(240)
@Tag("full")
final class CutOverTest {
  @AutoClose private static final EmbeddedCluster from = StandbyPair.startCluster(1);
  @AutoClose private static final EmbeddedCluster to = StandbyPair.startCluster(1);

  /// The command does not clean up after an error.
  private static void kill() {
    throw new Error("killed");
  }

  /// Runs `action` when the command has printed `trigger`, and holds the command up meanwhile.
  private static String pausing(String line, String trigger, Runnable action) {
    var isDone = new AtomicBoolean();
    var output =
        new StringWriter() {
          @Override
          public void write(String text, int offset, int length) {
            super.write(text, offset, length);
            if (text.contains(trigger) && isDone.compareAndSet(false, true)) {
              action.run();
            }
          }
        };
    var result = cairn(line, output) + " " + output;
    assertThat(isDone).as(result).isTrue();
    return result;
  }

  private static String back(String keyspace) {
    return "replicate --from %s --to %s --keyspace %s "
        .formatted(to.pdAddresses(), from.pdAddresses(), keyspace);
  }

  @Test
  void aCommandThatResumesAfterACutOverAndBackChangesNothing() {
    try (var pair = new StandbyPair(from, to, "stale")) {
      pair.primary.txn().execute(txn -> txn.put(StandbyPair.STATE_KEY, new byte[] {1}));
      pair.replicate("");
      for (int step : new int[] {1, 4, 5, 6}) {
        var value = "after step " + step;
        var stale =
            pausing(
                pair.command + "--cut-over --reverse",
                "step " + step + "/",
                () -> {
                  assertThat(pair.run("--cut-over --reverse")).startsWith("0 ");
                  assertThat(isWritable(pair.primary)).isFalse();
                  pair.standby.txn().execute(txn -> txn.put("k", value));
                  pair.standby.raw().put("k", value);
                  assertThat(cairn(back("stale") + "--cut-over --reverse")).startsWith("0 ");
                });
        assertThat(stale).startsWith("1 ");
        assertThat(isWritable(pair.primary)).as(stale).isTrue();
        assertThat(isWritable(pair.standby)).as(stale).isFalse();
        assertThat(pair.primary.txn().snapshot().get("k")).contains(value);
        assertThat(pair.primary.raw().get("k")).contains(value);
        assertThat(pair.primary.txn().snapshot().get(StandbyPair.STATE_KEY))
            .contains(new byte[] {1});
      }
    }
  }

  @Test
  void aFailedCutOverUnfencesThePrimaryUnlessTheStandbyWasChosenMeanwhile() {
    try (var pair = new StandbyPair(from, to, "failed")) {
      pair.replicate("");
      pair.tamper(standby -> standby.txn().execute(txn -> txn.put("extra", "1")));
      var failed =
          pausing(
              pair.command + "--cut-over",
              "step 2/",
              () -> assertThat(isWritable(pair.primary)).isFalse());
      assertThat(failed).startsWith("1 ").contains("extra key", "The primary accepts writes again");
      assertThat(isWritable(pair.primary)).isTrue();
      assertThat(isWritable(pair.standby)).isFalse();

      var force = "replicate --cut-over --force --keyspace failed --to " + to.pdAddresses();
      var overtaken =
          pausing(
              pair.command + "--cut-over",
              "step 2/",
              () -> assertThat(cairn(force)).startsWith("0 ").contains("could not fence"));
      assertThat(overtaken).startsWith("1 ").contains("The primary refuses writes");
      assertThat(isWritable(pair.primary)).isFalse();
      assertThat(isWritable(pair.standby)).isTrue();
    }
  }

  @Test
  void aStandbyOfAPrimaryThatAnotherStandbyHasReplacedIsNotCutOver() {
    try (var pair = new StandbyPair(from, to, "first");
        var third = new StandbyPair(from, to, "third")) {
      var toThird =
          "replicate --from %s --keyspace first --to %s --to-keyspace third "
              .formatted(from.pdAddresses(), to.pdAddresses());
      third.storeVersion1(pair.primary, pair.primary.txn().timestamp());
      pair.storeVersion1(pair.primary.txn().timestamp());
      assertThat(pair.run("--cut-over --reverse")).startsWith("0 ");

      assertThat(cairn(toThird + "--cut-over"))
          .startsWith("1 ")
          .contains("two clusters could accept writes");
    }
  }

  @Test
  void aResumedCutOverStopsIfAForcedOneHasChosenTheOldPrimaryMeanwhile() {
    try (var pair = new StandbyPair(from, to, "both")) {
      pair.storeVersion1(pair.primary.txn().timestamp());
      assertThatThrownBy(
              () -> pausing(pair.command + "--cut-over --reverse", "step 6/", CutOverTest::kill))
          .hasMessage("killed");
      assertThat(pair.run("--cut-over")).startsWith("1 ").contains("add --reverse");
      try (var connection = StandbyPair.flags(from).connect(1)) {
        // The fence that a forced cut-over in the other direction leaves if it is killed.
        var fences = new WriteFences(connection);
        var idle = fences.find(StandbyPair.keyspaceId(from, "both")).orElseThrow();
        var note =
            ByteString.copyFromUtf8(idle.note().toStringUtf8().replace("IDLE", "CHOSEN_BY_FORCE"));
        fences.put(new WriteFence(idle.keyspace(), idle.reason(), 1, note, idle.version(), 0));
      }

      assertThat(pair.run("--cut-over --reverse"))
          .startsWith("1 ")
          .contains("has lost the write fence of this cut-over");
      assertThat(isWritable(pair.standby)).isFalse();
    }
  }

  @Test
  void aCutOverWithoutReversalNamesTheStoresThatAreDownAndGoesOn() {
    try (var source = StandbyPair.startCluster(3);
        var target = StandbyPair.startCluster(3);
        var pair = new StandbyPair(source, target, "down")) {
      pair.storeVersion1(pair.primary.txn().timestamp());
      long down = source.storeIds().getFirst();
      source.kill(down);
      target.kill(target.storeIds().getFirst());
      pair.primary.raw().put("k", "1");

      assertThat(pair.run("--cut-over --reverse --timeout 5s"))
          .startsWith("1 ")
          .contains("--reverse needs every server", "store " + down + " at ");
      assertThat(isWritable(pair.primary)).isTrue();
      assertThat(pair.run("--cut-over"))
          .startsWith("0 ")
          .contains("of the primary do not answer: store " + down, "of the standby do not answer");

      assertThat(pair.standby.raw().get("k")).contains("1");
      assertThat(isWritable(pair.standby)).isTrue();
      assertThat(isWritable(pair.primary)).isFalse();
    }
  }

  @Test
  void aTransactionThatCommitsBehindTheFenceArrives() {
    try (var pair = new StandbyPair(from, to, "open");
        var connection = StandbyPair.flags(from).connect(1)) {
      pair.storeVersion1(pair.primary.txn().timestamp());
      var key = wire(pair.primary, "late");
      var stored = ByteString.copyFrom(pair.primary.txn().context().codec().toStored(key).bytes());
      var route = connection.regions().locate(stored).join();
      var context = route.context().toBuilder().setApiVersion(APIVersion.V2);
      var store = TikvGrpc.newBlockingStub(connection.channels().channel(route.address()));
      long startTs = pair.primary.txn().timestamp();
      var prewrite =
          PrewriteRequest.newBuilder()
              .setContext(context)
              .setStartVersion(startTs)
              .setPrimaryLock(key)
              .setLockTtl(600_000)
              .addMutations(Mutation.newBuilder().setOp(Op.Put).setKey(key).setValue(key));
      var commit =
          CommitRequest.newBuilder().setContext(context).setStartVersion(startTs).addKeys(key);
      var command = pair.command + "--cut-over --skip-verify";

      var committed = new CompletableFuture<CommitResponse>();
      Supplier<CommitResponse> commitLate =
          () -> {
            await(() -> cairn("ctl fence --pd " + from.pdAddresses()).contains("open"));
            // Later than the timestamp of a cut-over that would not wait.
            long late = pair.primary.txn().timestamp() + Timestamps.ofMillis(500);
            await(() -> pair.primary.txn().timestamp() > late);
            return store.kvCommit(commit.setCommitVersion(pair.primary.txn().timestamp()).build());
          };
      var result =
          pausing(
              command,
              "step 1/",
              () -> {
                assertThat(store.kvPrewrite(prewrite.build()).getErrorsList()).isEmpty();
                committed.completeAsync(commitLate, task -> new Thread(task).start());
              });
      assertThat(committed.join().hasError()).isFalse();
      assertThat(result).startsWith("0 ");
      assertThat(pair.standby.txn().snapshot().get("late")).isPresent();
    }
  }

  @Test
  void aCutOverThatCannotCatchUpFailsAndLeavesThePrimaryWritable() {
    try (var pair = new StandbyPair(from, to, "stuck")) {
      pair.storeVersion1(pair.primary.txn().timestamp());
      pair.put("held", "1");
      holdLock(pair);

      assertThat(pair.run("--cut-over --timeout 5s"))
          .startsWith("1 ")
          .contains("not cut over", "no progress for 5 s");
      assertThat(isWritable(pair.primary)).isTrue();
    }
  }

  @Test
  void aVerificationThatALockHoldsUpFailsAfterTheTimeout() {
    try (var pair = new StandbyPair(from, to, "unverified")) {
      pair.storeVersion1(pair.primary.txn().timestamp());
      holdLock(pair);

      assertThat(pair.run("--verify --timeout 5s"))
          .startsWith("1 ")
          .contains("cannot watch the primary's latest commits");
    }
  }

  private static void holdLock(StandbyPair pair) {
    var connection = pair.primary.connection();
    var key = wire(pair.primary, "held");
    var stored = ByteString.copyFrom(pair.primary.txn().context().codec().toStored(key).bytes());
    var route = connection.regions().locate(stored).join();
    var prewrite =
        PrewriteRequest.newBuilder()
            .setContext(route.context().toBuilder().setApiVersion(APIVersion.V2))
            .setStartVersion(pair.primary.txn().timestamp())
            .setPrimaryLock(key)
            .setLockTtl(600_000)
            .addMutations(Mutation.newBuilder().setOp(Op.Put).setKey(key).setValue(key));
    var store = TikvGrpc.newBlockingStub(connection.channels().channel(route.address()));
    assertThat(store.kvPrewrite(prewrite.build())).hasToString("");
  }

  private static ByteString wire(CairnClient client, String key) {
    return client.txn().context().codec().toWire(ByteString.copyFromUtf8(key));
  }

  @Test
  void oneCommandFollowsAllKeyspacesWithTheirDefinitionsAndReverses(@TempDir Path directory)
      throws IOException {
    var module =
        Files.writeString(
            directory.resolve("f.wat"), "(module (memory 1) (func (export \"call\")))");
    try (var source = StandbyPair.startCluster(1);
        var target = StandbyPair.startCluster(1)) {
      var a = " --pd " + source.pdAddresses();
      var b = " --pd " + target.pdAddresses();
      // It takes the first id, so the two clusters' ids differ.
      target.createKeyspace("spare");
      try (var one = new StandbyPair(source, target, "shop");
          var all = new StandbyPair(source, target, null)) {
        one.put("k", "1");
        one.replicate("");
        one.stopReplicator();
        assertThat(all.run("--cut-over")).startsWith("1 ").contains("no standby as a whole");
        assertThat(all.run("--cut-over --force"))
            .startsWith("1 ")
            .contains("no standby as a whole");
        succeed("function deploy old " + module + a, "ctl quota set --keyspace shop 500000" + a);
        all.replicate("");
        succeed("ctl keyspace create late" + a, "raw put r 2 --keyspace late" + a);
        await(() -> cairn("function list" + b).contains("old"));
        succeed("function deploy new " + module + a, "function delete old" + a);
        await(() -> cairn("raw get r --keyspace late" + b).startsWith("0 2"));
        all.awaitHealthy();
        assertThat(all.run("--status")).contains("; keyspace late", "not copied: old versions");
        assertThat(cairn("replicate --status --to " + target.pdAddresses()))
            .contains("other ids", "shop has 2 instead of 1");
        assertThat(cairn("raw put r 3 --keyspace late" + b)).startsWith("1 ").contains("standby");
        assertThat(cairn("ctl quota" + b)).containsPattern("shop +- +500000");
        assertThat(one.run("--cut-over")).startsWith("1 ");
        succeed("ctl quota delete --keyspace shop" + a, "ctl keyspace set late disabled" + a);

        assertThat(all.run("--cut-over --reverse")).startsWith("0 ").contains("; keyspace late");

        assertThat(all.exit.join()).isZero();
        assertThat(cairn("function list" + b)).contains("new").doesNotContain("old");
        assertThat(cairn("ctl quota" + b)).doesNotContain("shop");
        assertThat(cairn("ctl keyspace" + b)).containsPattern("late +disabled");
        assertThat(isWritable(one.primary)).isFalse();
        one.standby.txn().execute(txn -> txn.put("k", "2"));
        succeed(
            "replicate --cut-over --from %s --to %s"
                .formatted(target.pdAddresses(), source.pdAddresses()));
        assertThat(one.primary.txn().snapshot().get("k")).contains("2");
        assertThat(isWritable(one.primary)).isTrue();
        assertThat(isWritable(one.standby)).isFalse();
      }
    }
  }

  @Test
  void aCutOverFailsIfTheStandbyHasArchivedAKeyspaceOfThePrimary() {
    try (var source = StandbyPair.startCluster(1);
        var target = StandbyPair.startCluster(1);
        var all = new StandbyPair(source, target, null)) {
      source.createKeyspace("shop");
      target.createKeyspace("shop");
      archive(target, "shop");
      all.replicate("");

      var status = "replicate --status --to " + target.pdAddresses();
      await(() -> cairn(status).startsWith("1 incomplete: keyspace shop is not copied"));
      assertThat(all.run("--cut-over --timeout 10s"))
          .startsWith("1 ")
          .contains("keyspace shop is not copied");
      succeed("raw put k 1 --keyspace shop --pd " + source.pdAddresses());
    }
  }

  @Test
  void aStandbyKeepsIdsWithGapsAndItsStatusIgnoresArchivedKeyspaces() {
    try (var source = StandbyPair.startCluster(1);
        var target = StandbyPair.startCluster(1);
        var all = new StandbyPair(source, target, null)) {
      List.of("trial", "orders", "billing", "last").forEach(source::createKeyspace);
      archive(source, "trial");
      archive(source, "last");
      all.replicate("");
      all.awaitHealthy();
      assertThat(StandbyPair.keyspaceId(target, "orders")).isEqualTo(2);
      assertThat(StandbyPair.keyspaceId(target, "billing")).isEqualTo(3);

      all.stopReplicator();
      succeed("raw put last 1 --keyspace billing --pd " + source.pdAddresses());
      archive(source, "billing");
      all.replicate("");
      var status = "replicate --status --to " + target.pdAddresses();
      await(() -> !cairn(status).contains("billing"));
      assertThat(cairn(status)).startsWith("0 ").contains("orders").doesNotContain("other ids");

      succeed(all.command + "--cut-over --force");
      target.createKeyspace("new");
      assertThat(StandbyPair.keyspaceId(target, "new")).isEqualTo(5);
      succeed("ctl keyspace set billing enabled --pd " + target.pdAddresses());
      assertThat(cairn("raw get last --keyspace billing --pd " + target.pdAddresses()))
          .startsWith("0 1");
    }
  }

  @Test
  void aVerificationFindsWhatAStoppedReplicatorHasMissedAndBlocksSurviveTheCutOver() {
    try (var source = EmbeddedCluster.builder().stores(1).start();
        var target = EmbeddedCluster.builder().stores(1).start();
        var all = new StandbyPair(source, target, null)) {
      var a = " --pd " + source.pdAddresses();
      var b = " --pd " + target.pdAddresses();
      succeed("ctl block forgiven" + a, "ctl block own" + b);
      all.replicate("");
      all.awaitHealthy();
      all.stopReplicator();
      succeed(
          "ctl unblock forgiven" + a,
          "ctl block reports@127.0.0.1" + a,
          "ctl quota set --name app 9" + a);

      assertThat(all.run("--verify"))
          .startsWith("1 incomplete")
          .contains("block the client 'reports@127.0.0.1'", "the quota name/app");
      succeed(all.command + "--cut-over");

      try (var blocked = StandbyPair.flags(target).clientBuilder().name("reports").connect()) {
        assertThatThrownBy(() -> blocked.raw().get("k")).hasMessageContaining("blocked");
      }
      assertThat(cairn("ctl unblock own" + b)).contains("is unblocked");
      assertThat(cairn("ctl unblock forgiven" + b)).contains("was not blocked");
    }
  }

  private static void archive(EmbeddedCluster cluster, String keyspace) {
    var set = "ctl keyspace set " + keyspace + " %s --pd " + cluster.pdAddresses();
    succeed(set.formatted("disabled"), set.formatted("archived"));
  }

  private static void succeed(String... lines) {
    for (var line : lines) {
      assertThat(cairn(line)).as(line).startsWith("0 ");
    }
  }
}
