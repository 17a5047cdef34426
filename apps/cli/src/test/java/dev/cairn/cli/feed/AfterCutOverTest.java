package dev.cairn.cli.feed;

import static dev.cairn.cli.feed.StandbyPair.await;
import static dev.cairn.cli.feed.StandbyPair.cairn;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.cairn.client.CairnClient;
import dev.cairn.client.ConditionalWrite;
import dev.cairn.client.Range;
import dev.cairn.client.WatchOptions;
import dev.cairn.client.error.RejectedException;
import dev.cairn.embedded.EmbeddedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// What clients get from the old primary and from the new one.
@Timeout(240)
@Tag("full")
final class AfterCutOverTest {
  private static final Duration POLL = Duration.ofMillis(100);

  @AutoClose private static final EmbeddedCluster from = StandbyPair.startCluster(1);
  @AutoClose private static final EmbeddedCluster to = StandbyPair.startCluster(1);

  private static void assertCutOver(ThrowingCallable... calls) {
    for (var call : calls) {
      assertThatExceptionOfType(RejectedException.class)
          .isThrownBy(call)
          .withMessageContaining("has been cut over");
    }
  }

  private static void assertRefusesReads(CairnClient old) {
    assertCutOver(
        () -> old.raw().get("k"),
        () -> old.raw().ttl("k"),
        () -> old.raw().batchGet("k", "l"),
        () -> old.raw().scan(Range.all()).toList(),
        () -> old.txn().snapshot().get("k"),
        () -> old.txn().snapshot().batchGet("k", "l"),
        () -> old.txn().snapshot().scan(Range.all()).toList(),
        () -> old.functions().putIf(ConditionalWrite.create().ifAbsent("k").put("k", "2")));
  }

  @Test
  void theOldPrimaryRefusesLaterReadsAndEndsItsWatches() {
    try (var pair = new StandbyPair(from, to, "read");
        var other = new StandbyPair(from, to, "unmoved");
        var watch = pair.primary.watch(Range.all());
        var rawWatch = pair.primary.watchRaw(Range.all())) {
      pair.storeVersion1(pair.primary.txn().timestamp());
      pair.put("k", "1");
      pair.primary.raw().put("k", "1");
      var earlier = pair.primary.txn().snapshot();

      assertThat(pair.run("--cut-over")).startsWith("0 ");

      assertRefusesReads(pair.primary);
      assertThat(earlier.get("k")).contains("1");
      assertThat(other.primary.raw().get("k")).isEmpty();
      assertThat(watch.next().changes()).hasToString("[k=1]");
      assertCutOver(
          () -> await(() -> watch.poll(POLL).isPresent()),
          () -> await(() -> rawWatch.poll(POLL).filter(_ -> false).isPresent()));
      try (var resumed = pair.standby.watch(Range.all(), watch.checkpoint().orElseThrow())) {
        assertThatExceptionOfType(RejectedException.class)
            .isThrownBy(resumed::next)
            .withMessageContaining("this standby was cut over later");
      }
      assertThat(cairn("export --raw - --keyspace unmoved --pd " + from.pdAddresses()))
          .startsWith("0 ");

      assertThat(cairn("ctl fence remove --keyspace read --pd " + from.pdAddresses()))
          .startsWith("0 ");
      assertThat(pair.primary.raw().get("k")).contains("1");
    }
  }

  @Test
  void whatAForcedCutOverLeavesOutCanBeSavedButNotRead() {
    try (var pair = new StandbyPair(from, to, "forced")) {
      long checkpoint = pair.primary.txn().timestamp();
      pair.storeVersion1(checkpoint);
      from.txnRegions("forced").splitAt("m");
      List.of("a", "z").forEach(key -> pair.put(key, "left out"));
      pair.primary.raw().put("k", "left out");

      assertThat(pair.run("--cut-over --force")).startsWith("0 ").contains(" --until ");

      assertRefusesReads(pair.primary);
      var keys = new ArrayList<String>();
      try (var watch = pair.primary.watch(Range.all(), WatchOptions.from(checkpoint))) {
        assertCutOver(
            () -> watch.forEachRemaining(set -> keys.add(set.changes().getFirst().keyString())));
      }
      assertThat(keys).containsExactly("a", "z");
      assertThat(cairn("export --raw - --keyspace forced --pd " + from.pdAddresses()))
          .startsWith("0 ")
          .contains("left out");
    }
  }

  @Test
  void aRepeatedCallRunsOnceEvenAfterAForcedCutOverToAnotherKeyspaceId() {
    to.createKeyspace("takes-an-id");
    try (var pair = new StandbyPair(from, to, "calls")) {
      var functions = pair.primary.functions();
      // More than fit in one step of the scan, or in one request.
      IntStream.range(0, 1_000)
          .mapToObj(i -> functions.withRequestId(id(i)).addAsync("stored", 1))
          .toList()
          .forEach(call -> call.join());
      pair.replicate("");
      pair.awaitHealthy();
      assertThat(functions.withRequestId("id").add("live", 1)).isOne();
      await(() -> pair.standby.raw().get("live").isPresent());

      assertThat(cairn("replicate --cut-over --force --keyspace calls --to " + to.pdAddresses()))
          .startsWith("0 ");

      var moved = pair.standby.functions();
      assertThat(moved.withRequestId("id").add("live", 1)).isOne();
      IntStream.range(0, 1_000)
          .mapToObj(i -> moved.withRequestId(id(i)).addAsync("stored", 1))
          .toList()
          .forEach(call -> call.join());
      assertThat(pair.standby.raw().get("stored")).contains("1000");
    }
  }

  private static String id(int number) {
    return "%064d".formatted(number);
  }

  @Test
  void aDisabledKeyspaceIsCopiedAndStaysDisabled() {
    try (var pair = new StandbyPair(from, to, "disabled")) {
      pair.storeVersion1(pair.primary.txn().timestamp());
      pair.put("k", "1");
      pair.primary.raw().put("k", "2");
      assertThat(cairn("ctl keyspace set disabled disabled --pd " + from.pdAddresses()))
          .startsWith("0 ");

      assertThat(pair.run("--cut-over")).startsWith("0 ");

      var pd = " --pd " + to.pdAddresses();
      assertThat(cairn("ctl keyspace" + pd)).containsPattern("disabled +disabled");
      assertThat(cairn("ctl keyspace set disabled enabled" + pd)).startsWith("0 ");
      assertThat(cairn("txn get k --keyspace disabled" + pd)).startsWith("0 1");
      assertThat(cairn("raw get k --keyspace disabled" + pd)).startsWith("0 2");
    }
  }
}
