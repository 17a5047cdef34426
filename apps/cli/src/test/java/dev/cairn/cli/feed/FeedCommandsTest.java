package dev.cairn.cli.feed;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.cli.Main;
import dev.cairn.cli.terminal.Console;
import dev.cairn.client.ApiVersion;
import dev.cairn.client.CairnClient;
import dev.cairn.client.Range;
import dev.cairn.client.WatchOptions;
import dev.cairn.client.policy.CircuitBreakerPolicy;
import dev.cairn.embedded.CairnCluster;
import dev.cairn.embedded.EmbeddedCluster;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// `cairn watch`, and `cairn replicate` between two keyspaces.
@CairnCluster(stores = 1, apiVersion = ApiVersion.V2)
@Timeout(240)
@Tag("full")
final class FeedCommandsTest {
  private static String cairn(String line) {
    var text = new StringWriter();
    int code = Main.run(new Console(new PrintWriter(text), new PrintWriter(text)), line.split(" "));
    return code + " " + text;
  }

  private static CairnClient create(EmbeddedCluster cluster, String keyspace) {
    cluster.createKeyspace(keyspace);
    return CairnClient.builder(cluster.pdAddresses())
        .keyspace(keyspace)
        .timeout(Duration.ofMinutes(1))
        .requestTimeout(Duration.ofMinutes(1))
        .circuitBreaker(CircuitBreakerPolicy.DISABLED)
        .connect();
  }

  @Test
  void watchPrintsJsonLines(EmbeddedCluster cluster) {
    try (var client = create(cluster, "watched")) {
      client.txn().execute(txn -> txn.put("k1", "a\"\n"));
      client.txn().execute(txn -> txn.put("k3", ""));
      long from = client.txn().timestamp();
      client
          .txn()
          .execute(txn -> {
            txn.delete("k1");
            txn.put("k2", "\0");
            txn.put("k3", "x");
            txn.put("other", "x");
          });
      var output =
          cairn(
              "watch k --snapshot --keyspace watched --pd %s --from %d --until %d"
                  .formatted(cluster.pdAddresses(), from, client.txn().timestamp()));
      assertThat(
              output
                  .replace(StandbyPair.identity(client), "SOURCE")
                  .replaceAll("\\d{18}", "TS")
                  .replaceAll("cairn: waiting.*\n", ""))
          .isEqualTo(
"""
0 {"op":"snapshot","key":"k1","value":"a\\"\\n"}
{"op":"snapshot","key":"k3","value":""}
{"checkpoint":"TS@SOURCE"}
{"op":"delete","key":"k1","old_value":"a\\"\\n","commit_ts":"TS","start_ts":"TS"}
{"op":"put","key":"k2","value_base64":"AA==","commit_ts":"TS","start_ts":"TS"}
{"op":"put","key":"k3","value":"x","old_value":"","commit_ts":"TS","start_ts":"TS"}
{"checkpoint":"TS@SOURCE"}
""");
    }
  }

  @Test
  void watchPrintsRawKeysWithTheirExpiry(EmbeddedCluster cluster) {
    try (var client = create(cluster, "raw");
        var next = create(cluster, "next")) {
      client.raw().put("k1", "\0");
      client.raw().put("k2", "v", Duration.ofHours(1));
      client.txn().execute(txn -> txn.put("k3", "v"));
      next.raw().put("k4", "v");
      var command = "watch --raw --pd " + cluster.pdAddresses();

      var output =
          cairn(command + " --snapshot --keyspace raw --until " + client.txn().timestamp());

      assertThat(output.replaceAll("\\d{10,}", "N").replaceAll("cairn: waiting.*\n", ""))
          .isEqualTo(
"""
0 {"op":"image","start":"","pairs":[{"key":"k1","value_base64":"AA=="},{"key":"k2","value":"v","expires_at":N}]}
{"checkpoint":"N"}
""");
      assertThat(cairn(command + " --api-v1")).contains("this cluster has API V2; name a keyspace");
      assertThat(cairn(command + " --from 1")).contains("--raw takes neither --from");
    }
  }

  @Test
  void keysThatChangeDuringTheFirstCopyArriveAndACutOverIsFinal(EmbeddedCluster cluster) {
    var pd = cluster.pdAddresses();
    var command = "replicate --from %s --to %s --keyspace a --to-keyspace ".formatted(pd, pd);
    try (var primary = create(cluster, "a");
        var standby = create(cluster, "b")) {
      primary
          .txn()
          .execute(
              txn -> IntStream.range(0, 1_000).forEach(i -> txn.put("k" + i, "x".repeat(10_000))));
      assertThat(cairn(command + "a")).contains("the same cluster");
      assertThat(cairn(command + "b --cut-over")).contains("is no standby");
      var running =
          CompletableFuture.supplyAsync(
              () -> cairn(command + "b"), task -> new Thread(task).start());
      var random = new Random(1);
      do {
        primary
            .txn()
            .execute(txn -> {
              txn.delete("k" + random.nextInt(900));
              txn.put("k" + random.nextInt(900), "changed");
            });
      } while (standby.txn().snapshot().get("k999").isEmpty() && !running.isDone());
      assertThat(cairn(command.replace("keyspace a", "keyspace DEFAULT") + "b"))
          .contains("the standby follows");
      assertThat(cairn("ctl gc --pd " + pd)).contains("cairn-replicate-");
      primary.txn().execute(txn -> txn.put("last", ""));
      assertThat(cairn(command + "b --cut-over"))
          .startsWith("0 ")
          .contains("cut over: consistent at");
      assertThat(running.join()).startsWith("0 ");
      assertThat(standby.txn().snapshot().scan(Range.all()).toList())
          .isEqualTo(StandbyPair.scanDespiteFence(cluster, "a"));
      assertThat(cairn(command + "b")).contains("a new standby must be empty");
      assertThat(cairn("ctl gc --pd " + pd)).doesNotContain("cairn-replicate-");
    }
  }

  @Test
  void aStandbyThatHasMissedADeletionDoesNotResume(EmbeddedCluster cluster) {
    var pd = cluster.pdAddresses();
    var command = "replicate --from %s --to %s --keyspace c --to-keyspace d".formatted(pd, pd);
    try (var primary = create(cluster, "c");
        var standby = create(cluster, "d");
        var copied = standby.watch(Range.prefix("k"))) {
      var running =
          CompletableFuture.supplyAsync(() -> cairn(command), task -> new Thread(task).start());
      // The second cannot be part of the first copy, so the feed is connected after it.
      for (var key : List.of("k1", "k2")) {
        primary.txn().execute(txn -> txn.put(key, "v"));
        var _ = copied.next();
      }
      var context = primary.txn().context();
      context
          .client()
          .deleteRange(
              context.codec().toWire(ByteString.copyFromUtf8("k")),
              context.codec().toWire(ByteString.copyFromUtf8("l")));
      assertThat(running.join()).contains("a range of keys was deleted");
      assertThat(cairn(command + " --cut-over")).contains("cannot resume after");
      assertThat(cairn(command + " --status"))
          .startsWith("1 cannot resume after")
          .contains("a range of keys was deleted");
      assertThat(cairn(command + " --cut-over --force")).startsWith("0 cut over: cannot resume");
    }
  }

  @Test
  void aPlannedCutOverRefusesAStandbyThatDiffers(EmbeddedCluster cluster) {
    var pd = cluster.pdAddresses();
    var command = "replicate --from %s --to %s --keyspace e --to-keyspace f".formatted(pd, pd);
    try (var primary = create(cluster, "e");
        var standby = create(cluster, "f")) {
      primary.txn().execute(txn -> IntStream.range(0, 5_000).forEach(i -> txn.put("k" + i, "v")));
      var running =
          CompletableFuture.supplyAsync(() -> cairn(command), task -> new Thread(task).start());
      try (var copied =
          standby.watch(Range.prefix("k999"), WatchOptions.fromNow().withSnapshot())) {
        while (copied.next().changes().isEmpty()) {}
      }
      StandbyPair.withToken(
          cluster, "f", client -> client.txn().execute(txn -> txn.delete("k998")));
      assertThat(cairn(command + " --cut-over")).contains("the standby lacks the key k998");
      StandbyPair.withToken(
          cluster, "f", client -> client.txn().execute(txn -> txn.put("k998", "other")));
      assertThat(cairn(command + " --verify")).contains("has another value for the key k998");
      StandbyPair.withToken(
          cluster, "f", client -> client.txn().execute(txn -> txn.put("k998", "v")));
      assertThat(cairn(command + " --verify")).startsWith("0 ").contains("5000 keys are equal");
      StandbyPair.withToken(cluster, "f", client -> client.txn().execute(txn -> txn.put("z", "v")));
      assertThat(cairn(command + " --cut-over")).contains("has the extra key z");
      assertThat(cairn(command + " --cut-over --skip-verify")).contains("has the extra key z");
      StandbyPair.withToken(cluster, "f", client -> client.txn().execute(txn -> txn.delete("z")));
      assertThat(cairn(command + " --verify")).startsWith("0 ");
      assertThat(cairn(command + " --cut-over --skip-verify")).startsWith("0 ");
      assertThat(running.join()).startsWith("0 ");
    }
  }
}
