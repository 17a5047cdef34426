package dev.cairn.cli.feed;

import static dev.cairn.cli.feed.StandbyPair.await;
import static dev.cairn.cli.feed.StandbyPair.cairn;
import static dev.cairn.cli.feed.StandbyPair.isWritable;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.client.CairnClient;
import dev.cairn.client.Range;
import dev.cairn.client.RawChange;
import dev.cairn.client.RawWatch;
import dev.cairn.client.RawWatchOptions;
import dev.cairn.client.error.RejectedException;
import dev.cairn.embedded.EmbeddedCluster;
import dev.cairn.tools.fence.WriteFence;
import dev.cairn.tools.fence.WriteFences;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The raw keys of a standby.
@Timeout(240)
@Tag("full")
final class StandbyRawKeysTest {
  @AutoClose private static final EmbeddedCluster from = StandbyPair.startCluster(1);
  @AutoClose private static final EmbeddedCluster to = StandbyPair.startCluster(1);

  @Test
  void expiriesAndRangeDeletionsArriveAndARestartWritesOnlyTheDifferences() {
    try (var pair = new StandbyPair(from, to, "raw")) {
      var raw = pair.primary.raw();
      raw.batchPut(Map.of("a", "1", "b", "2", "range/1", "3", "same", "4"));
      raw.put("lease", "x", Duration.ofHours(1));
      pair.replicate("");
      pair.awaitHealthy();
      assertThat(isWritable(pair.standby)).isFalse();
      raw.deleteRange(Range.prefix("range/"));
      raw.put("range/2", "5", Duration.ofDays(1));
      await(() -> pair.standby.raw().get("range/2").isPresent());
      assertThat(pairsWithExpiry(pair.standby)).isEqualTo(pairsWithExpiry(pair.primary));

      pair.stopReplicator();
      raw.delete("a");
      raw.put("b", "changed");
      assertThat(pair.run("--status")).contains("not copied: other keyspaces, functions");
      try (var writes = pair.standby.watchRaw(Range.all(), RawWatchOptions.fromNow())) {
        assertThat(pair.run("--cut-over")).startsWith("0 ").contains("raw keys up to ");
        assertThat(drain(pair.standby, writes))
            .map(Object::toString)
            .containsExactlyInAnyOrder("a deleted", "b=changed");
      }
    }
  }

  @Test
  void aComparisonIgnoresRunningWritersAndFindsAnotherExpiry() {
    try (var pair = new StandbyPair(from, to, "compared")) {
      pair.primary.raw().put("lease", "x", Duration.ofHours(1));
      pair.replicate("");
      pair.awaitHealthy();
      var isWriting = new AtomicBoolean(true);
      var writer =
          CompletableFuture.runAsync(
              () -> {
                for (int i = 0; isWriting.get(); i++) {
                  pair.primary.raw().put("hot", "v" + i % 2);
                  pair.primary.raw().put("new/" + i, "v");
                }
              },
              task -> new Thread(task).start());
      await(() -> pair.standby.raw().get("hot").isPresent());
      var verified = pair.run("--verify");
      isWriting.set(false);
      writer.join();
      assertThat(verified).startsWith("0 ").contains(" raw keys");
      pair.tamper(standby -> standby.raw().put("lease", "x"));
      assertThat(pair.run("--verify"))
          .startsWith("1 ")
          .contains("has another expiry for the raw key lease");
    }
  }

  @Test
  void aSecondReplicatorEndsTheTokenOfTheFirstAndBothExitAtTheCutOver() {
    try (var pair = new StandbyPair(from, to, "replaced");
        var connection = StandbyPair.flags(to).connect(1)) {
      pair.replicate("");
      int id = StandbyPair.keyspaceId(to, "replaced");
      long token = new WriteFences(connection).find(id).orElseThrow().token();
      var second =
          CompletableFuture.supplyAsync(() -> pair.run(""), task -> new Thread(task).start());
      await(() -> pair.output.toString().contains("another replicator has the standby"));
      pair.primary.raw().put("k", "1");
      await(() -> pair.standby.raw().get("k").isPresent());
      try (var stale =
          StandbyPair.flags(to).clientBuilder().keyspace("replaced").fenceToken(token).connect()) {
        assertThatThrownBy(() -> stale.raw().put("k", "0")).isInstanceOf(RejectedException.class);
        assertThat(pair.run("--cut-over")).startsWith("0 ");
        assertThatThrownBy(() -> stale.raw().put("k", "0")).isInstanceOf(RejectedException.class);
      }
      assertThat(pair.exit.join()).isZero();
      assertThat(second.join()).startsWith("0 ");
      assertThat(pair.run("")).startsWith("1 ").contains("was cut over from this primary");
      assertThat(isWritable(pair.standby)).isTrue();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aStandbyWithItsOwnRawKeysIsNotFencedUntilTheyMayBeReplaced(boolean isOfRelease03) {
    try (var pair = new StandbyPair(from, to, "own-" + isOfRelease03)) {
      pair.primary.raw().put("copied", "1");
      pair.standby.raw().put("own", "2");
      if (isOfRelease03) {
        pair.storeVersion1(pair.primary.txn().timestamp());
      }
      assertThat(pair.run("")).startsWith("1 ").contains("cannot fence the standby", "such as own");
      pair.replicate("--allow-unfenced");
      assertThat(isWritable(pair.standby)).isTrue();
      assertThat(pair.run("--status")).contains("raw keys are not copied", "such as own");
      for (var flags :
          List.of("--status", "--verify", "--cut-over --skip-verify --allow-unfenced")) {
        assertThat(pair.run(flags))
            .startsWith("1 ")
            .contains("raw keys that the standby lacks, such as copied");
      }
      assertThat(
              cairn(
                  "replicate --status --to %s --keyspace own-%s"
                      .formatted(to.pdAddresses(), isOfRelease03)))
          .startsWith("1 raw keys are not copied; add --from");
      pair.standby.raw().put("copied", "outdated");
      assertThat(pair.run("--status")).startsWith("1 ");
      pair.standby.raw().put("copied", "1");
      pair.awaitHealthy();
      pair.standby.raw().delete("copied");
      pair.stopReplicator();
      assertThat(pair.run("--cut-over --reverse --skip-verify"))
          .startsWith("1 ")
          .contains("--reverse needs a fence", "such as own");
      assertThat(isWritable(pair.standby)).isTrue();
      try (var connection = StandbyPair.flags(to).connect(1)) {
        int id = StandbyPair.keyspaceId(to, "own-" + isOfRelease03);
        new WriteFences(connection)
            .put(WriteFence.of(id, WriteFence.Reason.STANDBY, 1, ByteString.EMPTY));
      }
      assertThat(pair.run("--cut-over --reverse --skip-verify"))
          .startsWith("1 ")
          .contains("raw keys are not current");
      assertThat(pair.standby.raw().get("own")).contains("2");
      pair.replicate("--replace-raw-keys");
      await(() -> pairsWithExpiry(pair.standby).equals(pairsWithExpiry(pair.primary)));
      assertThat(isWritable(pair.standby)).isFalse();
    }
  }

  @Test
  void aNewStandbysOwnRawKeysAreReplacedInOneRun() {
    try (var pair = new StandbyPair(from, to, "new-own")) {
      pair.standby.raw().put("own", "2");
      pair.replicate("--replace-raw-keys");
      await(() -> pair.standby.raw().get("own").isEmpty());
      assertThat(isWritable(pair.standby)).isFalse();
    }
  }

  @Test
  void aReplicatorThatIsStartedAgainAfterAReversalLeavesTheNewPrimaryAlone() {
    try (var pair = new StandbyPair(from, to, "reversed")) {
      pair.primary.raw().put("k", "1");
      pair.storeVersion1(pair.primary.txn().timestamp());
      assertThat(pair.run("--cut-over --reverse")).startsWith("0 ");

      assertThat(pair.run("")).startsWith("1 ").contains("was cut over from this primary");
      assertThat(pair.standby.txn().snapshot().scan(Range.all()).toList()).isEmpty();
    }
  }

  @Test
  void inApiV1TheLongValuesOfTransactionsAreNeitherCopiedNorDeletedAsRawKeys() {
    try (var source = EmbeddedCluster.builder().stores(1).start();
        var target = EmbeddedCluster.builder().stores(1).start();
        var pair = new StandbyPair(source, target, null)) {
      byte[] likeAVersion = Arrays.copyOf(MemComparable.encode(new byte[] {'m'}), 17);
      pair.put("long", "x".repeat(1_000));
      pair.primary.raw().put(likeAVersion, new byte[] {1});
      pair.primary.raw().put("z", "1");
      var quota = "ctl quota %s --pd %s";
      assertThat(cairn(quota.formatted("set --name app 1000", target.pdAddresses())))
          .startsWith("0 ");
      assertThat(pair.run(""))
          .startsWith("1 ")
          .contains("has the quota name/app, which the primary lacks");
      assertThat(cairn(quota.formatted("set --name app 1000", source.pdAddresses())))
          .startsWith("0 ");
      pair.replicate("");
      pair.awaitHealthy();
      assertThat(pair.run("--verify")).startsWith("0 1 keys are equal, and 2 raw keys");
      pair.stopReplicator();
      pair.primary.raw().delete("z");
      assertThat(cairn(quota.formatted("delete --name app", source.pdAddresses())))
          .startsWith("0 ");
      pair.replicate("");
      await(() -> pair.standby.raw().get("z").isEmpty());
      assertThat(cairn("ctl quota --pd " + target.pdAddresses())).doesNotContain("app");
      assertThat(pair.run("--verify")).startsWith("0 1 keys are equal, and 1 raw keys");

      pair.primary.raw().deleteRange(Range.all());

      await(() -> pair.standby.raw().get(likeAVersion).isEmpty());
      assertThat(pair.standby.txn().snapshot().get("long")).contains("x".repeat(1_000));
    }
  }

  @Test
  void storesWithApiV1AndTtlAreRefused() {
    try (var withTtl = EmbeddedCluster.builder().stores(1).ttl(true).start()) {
      var command = "replicate --from %s --to %s";
      assertThat(cairn(command.formatted(from.pdAddresses(), withTtl.pdAddresses())))
          .startsWith("1 ")
          .contains("API V1 and TTL");
      to.createKeyspace("ttl");
      assertThat(
              cairn(
                  command.formatted(withTtl.pdAddresses(), to.pdAddresses())
                      + " --to-keyspace ttl"))
          .startsWith("1 ")
          .contains("API V1 and TTL");
    }
  }

  private static List<String> pairsWithExpiry(CairnClient client) {
    try (var watch = client.watchRaw(Range.all(), RawWatchOptions.fromNow().withSnapshot())) {
      return drain(client, watch).stream()
          .flatMap(
              change -> change instanceof RawChange.Image image ? image.pairs().stream() : null)
          .map(put -> put + " " + put.expiry())
          .toList();
    }
  }

  private static List<RawChange> drain(CairnClient client, RawWatch watch) {
    long now = client.txn().timestamp();
    var changes = new ArrayList<RawChange>();
    while (watch.checkpoint().orElse(0) < now) {
      watch.poll(Duration.ofSeconds(1)).ifPresent(set -> changes.addAll(set.changes()));
    }
    return changes;
  }
}
