package dev.cairn.cli.feed;

import static dev.cairn.cli.feed.StandbyPair.STATE_KEY;
import static dev.cairn.cli.feed.StandbyPair.TIMEOUT;
import static dev.cairn.cli.feed.StandbyPair.await;
import static dev.cairn.cli.feed.StandbyPair.cairn;
import static dev.cairn.cli.feed.StandbyPair.flags;
import static dev.cairn.cli.feed.StandbyPair.identity;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.google.protobuf.ByteString;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.client.ApiVersion;
import dev.cairn.client.CairnClient;
import dev.cairn.client.Range;
import dev.cairn.embedded.EmbeddedCluster;
import dev.cairn.net.http.JsonHttpClient;
import dev.cairn.rpc.placement.PdCall;
import dev.cairn.tools.fence.WriteFence;
import dev.cairn.tools.fence.WriteFences;
import dev.cairn.tools.io.PdHttpClient;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URI;
import java.time.Duration;
import java.util.stream.IntStream;
import kvproto.pdpb.PDGrpc;
import kvproto.pdpb.UpdateGCSafePointRequest;
import kvproto.pdpb.UpdateGCSafePointResponse;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// `cairn replicate` between two clusters. The shared standby has lower limits than its primary.
@Timeout(240)
@Tag("full")
final class StandbyTest {
  private static EmbeddedCluster from;
  private static EmbeddedCluster to;

  @BeforeAll
  static void start() {
    from = EmbeddedCluster.builder().stores(1).apiVersion(ApiVersion.V2).start();
    to =
        EmbeddedCluster.builder()
            .stores(1)
            .apiVersion(ApiVersion.V2)
            .storeSetting("storage.max-key-size", "1KiB")
            .storeSetting("raftstore.raft-entry-max-size", "256KiB")
            .start();
  }

  @AfterAll
  static void stop() {
    from.close();
    to.close();
  }

  @Test
  void aPlannedCutOverKeepsTheOrderOfTimestampsAndCopiesRawKeys() {
    try (var ahead = EmbeddedCluster.builder().stores(1).start();
        var behind = EmbeddedCluster.builder().stores(1).start();
        var pair = new StandbyPair(ahead, behind, null)) {
      advance(ahead, pair.primary, Duration.ofHours(30));
      pair.put("long", "x".repeat(1_000));
      pair.replicate("");
      pair.primary
          .txn()
          .executePessimistic(txn -> {
            txn.put("a", "1");
            txn.put("", "empty");
          });
      pair.awaitCurrent();
      assertThat(pair.run("--verify")).isEqualTo("0 3 keys are equal\n");
      pair.primary.raw().put("counter", "1");
      long token = pair.primary.txn().timestamp();
      assertThat(pair.run("--cut-over"))
          .startsWith("1 ")
          .contains("the standby was not cut over", "--force-timestamp");
      assertThat(StandbyPair.isWritable(pair.primary)).isTrue();
      assertThat(pair.run("--cut-over --force-timestamp")).startsWith("0 ");
      assertThat(pair.standby.raw().get("counter")).contains("1");
      assertThat(pair.standby.txn().timestamp()).isGreaterThan(token);
      pair.assertEqual();
    }
  }

  @Test
  void aDeadReplicatorIsReportedAndAForcedCutOverPassesThePrimarysLaterTimestamps()
      throws IOException {
    try (var pair = new StandbyPair(from, to, "dead")) {
      advance(from, pair.primary, Duration.ofMinutes(10));
      pair.replicate("");
      await(() -> pair.run("--status").startsWith("0 consistent at "));
      pair.stopReplicator();
      long silent = pair.standby.txn().timestamp() + Timestamps.ofMillis(10_000);
      await(() -> pair.standby.txn().timestamp() > silent);
      assertThat(pair.run("--status"))
          .startsWith("1 no replicator has reported for ")
          .containsPattern(", lag [1-9]\\d+\\.\\d s");
      assertThat(metrics(from))
          .containsPattern(
              "cairn_standby_lag_seconds.*%s\"} (9|[1-9]\\d+)\\."
                  .formatted(identity(pair.standby)));
      assertThat(pair.run("--verify")).startsWith("0 ");
      pair.put("later", "1");
      assertThat(pair.run("--verify"))
          .startsWith("1 the standby lacks the primary's latest commits");
      long token = pair.primary.txn().timestamp();
      assertThat(pair.run("--cut-over --force")).startsWith("0 ");
      assertThat(pair.standby.txn().timestamp()).isGreaterThan(token);
    }
  }

  @Test
  void aForcedCutOverLeavesTheGcHoldAndSaysHowToRemoveIt() {
    try (var pair = new StandbyPair(from, to, "held")) {
      pair.replicate("");
      var hold = "cairn-replicate-" + identity(pair.standby);
      assertThat(pair.run("--cut-over --force"))
          .startsWith("0 ")
          .contains("cairn watch --from ", "cairn ctl gc remove-barrier " + hold);
      assertThat(StandbyPair.isWritable(pair.primary)).isFalse();
      assertThat(StandbyPair.isWritable(pair.standby)).isTrue();
      assertThat(pair.exit.join()).isZero();
      assertThat(cairn("ctl gc --pd " + from.pdAddresses())).contains(hold);
    }
  }

  @Test
  void aDifferenceIsRememberedUntilAComparisonFindsNone() {
    try (var pair = new StandbyPair(from, to, "differs")) {
      pair.put("order", "open");
      pair.replicate("");
      pair.awaitHealthy();
      pair.tamper(standby -> standby.txn().execute(txn -> txn.put("order", "paid")));
      var verified = pair.run("--verify");
      pair.put("later", "1");
      await(() -> pair.standby.txn().snapshot().get("later").isPresent());
      assertThat(pair.run("--status"))
          .startsWith("1 differs from the primary: the standby has another value for the key order")
          .doesNotContain("consistent");
      assertThat(verified).startsWith("1 ").contains("may have the only copy");
      assertThat(pair.run("--cut-over --skip-verify")).startsWith("1 ").contains("not cut over");
      pair.tamper(standby -> standby.txn().execute(txn -> txn.put("order", "open")));
      assertThat(pair.run("--verify")).startsWith("0 2 keys are equal");
      await(() -> pair.run("--status").startsWith("0 consistent at "));
    }
  }

  @Test
  void aCheckpointThatGcHasPassedCannotResume() {
    try (var pair = new StandbyPair(from, to, "collected");
        var connection = flags(from).connect(1)) {
      long now = pair.primary.txn().timestamp();
      long safePoint = now - Timestamps.ofMillis(3_600_000);
      var request = UpdateGCSafePointRequest.newBuilder().setSafePoint(safePoint);
      var call =
          new PdCall<>(
              PDGrpc.getUpdateGCSafePointMethod(),
              header -> request.setHeader(header).build(),
              UpdateGCSafePointResponse::getHeader);
      await(() -> connection.pd().call(call).join().getNewSafePoint() >= safePoint);
      pair.storeVersion1(now - Timestamps.ofMillis(7_200_000));
      assertThat(pair.run("--status")).startsWith("1 ").contains("cannot resume", "GC has passed");
      assertThat(pair.run("")).startsWith("1 ").contains("GC has passed", "the only copy");
      assertThat(cairn("replicate --status --keyspace collected --to " + to.pdAddresses()))
          .startsWith("1 cannot resume after ");
    }
  }

  @Test
  void aRangeDeletionWhileTheReplicatorIsStoppedIsNamedAtOnce() {
    try (var pair = new StandbyPair(from, to, "deleted");
        var other = new StandbyPair(from, to, "untouched")) {
      pair.put("k", "1");
      pair.replicate("");
      other.replicate("");
      pair.stopReplicator();
      var prefix = pair.primary.txn().context().codec();
      pair.primary
          .txn()
          .context()
          .client()
          .deleteRange(
              prefix.toWire(ByteString.copyFromUtf8("k")),
              prefix.toWire(ByteString.copyFromUtf8("l")));
      var cause = "a range of keys was deleted";
      assertThat(pair.run("--status")).startsWith("1 cannot resume after ").contains(cause);
      assertThat(pair.run("--cut-over --skip-verify"))
          .startsWith("1 ")
          .contains(cause, "the only copy");
      assertThat(cairn("replicate --status --keyspace deleted --to " + to.pdAddresses()))
          .startsWith("1 cannot resume after ")
          .contains(cause);
      other.put("k", "1");
      await(() -> other.standby.txn().snapshot().get("k").isPresent());
      await(() -> other.run("--status").startsWith("0 consistent at "));
    }
  }

  @Test
  void afterACutOverTheStandbyRefusesThePrimarysCheckpointButNotItsOwn() {
    try (var pair = new StandbyPair(from, to, "history")) {
      pair.replicate("");
      pair.stopReplicator();
      var watch = "watch order --keyspace history --pd %s --until %d --from %s";
      long start = pair.primary.txn().timestamp();
      pair.put("order", "paid");
      var seen =
          cairn(
              watch.formatted(from.pdAddresses(), pair.primary.txn().timestamp(), start)
                  + " --with-source");
      var foreign = seen.replaceAll("(?s).*\"checkpoint\":\"(.*)\".*", "$1");
      assertThat(foreign).endsWith("@" + identity(pair.primary));
      var own = pair.standby.txn().timestamp() + "@" + identity(pair.standby);

      assertThat(pair.run("--cut-over --force")).startsWith("0 ");

      pair.standby.txn().execute(txn -> txn.put("order", "open"));
      long now = pair.standby.txn().timestamp();
      assertThat(cairn(watch.formatted(to.pdAddresses(), now, foreign.split("@", -1)[0])))
          .startsWith("1 ")
          .contains("this standby was cut over");
      assertThat(cairn(watch.formatted(to.pdAddresses(), now, foreign)))
          .startsWith("1 ")
          .contains("the checkpoint is of " + identity(pair.primary));
      assertThat(cairn(watch.formatted(to.pdAddresses(), now, own)))
          .startsWith("0 ")
          .contains("open", "@" + identity(pair.standby));
    }
  }

  @Test
  void aPlannedCutOverIsRefusedWhileAPrimaryThatItCannotFenceHasWriters() {
    try (var pair = new StandbyPair(from, to, "writers");
        var connection = flags(from).connect(1)) {
      pair.replicate("");
      // As if the primary were the standby of a third cluster.
      var fences = new WriteFences(connection);
      fences.put(
          WriteFence.of(
              StandbyPair.keyspaceId(from, "writers"),
              WriteFence.Reason.STANDBY,
              7,
              ByteString.EMPTY));
      fences.awaitEnforced(TIMEOUT);
      // The command's report of the comparison comes after it has copied the primary's commits.
      var output =
          new StringWriter() {
            @Override
            public void write(String text, int offset, int length) {
              if (text.contains("comparing the clusters")) {
                StandbyPair.withToken(
                    from, "writers", primary -> primary.txn().execute(txn -> txn.put("late", "1")));
              }
              super.write(text, offset, length);
            }
          };
      assertThat(cairn(pair.command + "--cut-over --allow-unfenced", output)).isEqualTo(1);
      assertThat(output.toString()).contains("the primary still has writers");
      assertThat(pair.run("--cut-over --reverse"))
          .startsWith("1 ")
          .contains("--reverse needs a fence");
      assertThat(pair.run("--cut-over")).startsWith("1 ").contains("cannot fence the primary");
      assertThat(pair.run("--cut-over --allow-unfenced"))
          .startsWith("0 ")
          .contains("the old primary is not fenced");
      pair.assertEqual();
    }
  }

  @Test
  void aCheckpointThatThePrimaryHasNotReachedCannotResume() {
    try (var pair = new StandbyPair(from, to, "future")) {
      pair.storeVersion1(pair.primary.txn().timestamp() + Timestamps.ofMillis(3_600_000));
      assertThat(pair.run("")).startsWith("1 ").contains("timestamps have gone back");
      assertThat(pair.run("--status")).startsWith("1 cannot resume after ");
    }
  }

  @Test
  void aTransactionLargerThanTheBufferAndTheStandbysEntriesArrivesAtomically() {
    try (var pair = new StandbyPair(from, to, "large");
        var applied = pair.standby.watch(Range.prefix("k"))) {
      to.txnRegions("large").splitAt("k3");
      pair.replicate("--buffer 64KiB");
      pair.put("k1", "old");
      pair.awaitCurrent();
      pair.primary
          .txn()
          .execute(txn -> {
            IntStream.range(0, 600).forEach(i -> txn.put("k" + i, "x".repeat(2_000)));
            txn.delete("k1");
            txn.put(STATE_KEY, "mine".getBytes(UTF_8));
          });
      assertThat(pair.run("--buffer 64KiB --cut-over")).startsWith("0 ");
      assertThat(applied.next().changes()).hasSize(1);
      assertThat(applied.next().changes()).hasSize(600);
      pair.assertEqual();
    }
  }

  @Test
  void aBatchIsSplitForTheStandbysLimitsAndAKeyBeyondThemIsNamed() {
    try (var pair = new StandbyPair(from, to, "limits")) {
      IntStream.range(0, 10).forEach(i -> pair.put("k" + i, "x".repeat(100_000)));
      pair.replicate("");
      assertThat(pair.run("--verify")).startsWith("0 10 keys are equal");
      pair.put("z".repeat(2_000), "1");
      assertThat(pair.exit.join()).isOne();
      assertThat(pair.run("--status"))
          .startsWith("1 the replicator has failed: the standby cannot write the key zzz")
          .contains("storage.max-key-size");
    }
  }

  @Test
  void aUsersValueOfTheProgressKeySurvivesTheCutOver() {
    try (var pair = new StandbyPair(from, to, "reserved")) {
      pair.primary.txn().execute(txn -> txn.put(STATE_KEY, new byte[] {-1, '\n', 0}));
      pair.storeVersion1(pair.primary.txn().timestamp());
      pair.replicate("");
      assertThat(pair.run("--verify")).startsWith("0 1 keys are equal");
      pair.primary.txn().execute(txn -> txn.put(STATE_KEY, new byte[0]));
      pair.awaitCurrent();
      assertThat(pair.run("--cut-over")).startsWith("0 ");
      pair.assertEqual();
      assertThat(pair.exit.join()).isZero();
    }
  }

  private static void advance(EmbeddedCluster cluster, CairnClient client, Duration lead) {
    long target = client.txn().timestamp() + Timestamps.ofMillis(lead.toMillis());
    var body = JsonNodeFactory.instance.objectNode();
    body.put("tso", Long.toString(target)).put("force-use-larger", true);
    try (var http = new JsonHttpClient(TIMEOUT, flags(cluster).tls())) {
      new PdHttpClient(flags(cluster).pd(), http).send("POST", "/admin/reset-ts", body);
    }
  }

  private static String metrics(EmbeddedCluster cluster) throws IOException {
    try (var http = new JsonHttpClient(TIMEOUT, flags(cluster).tls())) {
      return http.send("GET", URI.create("http://" + cluster.pdAddresses() + "/metrics"), null)
          .body();
    }
  }
}
