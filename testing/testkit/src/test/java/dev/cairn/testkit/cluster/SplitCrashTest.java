package dev.cairn.testkit.cluster;

import static dev.cairn.testkit.cluster.ClusterSetup.addVoter;
import static dev.cairn.testkit.cluster.ClusterSetup.growToThree;
import static dev.cairn.testkit.cluster.ClusterSetup.served;
import static dev.cairn.testkit.cluster.ClusterSetup.until;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.store.pd.RegionScheduleCommand;
import dev.cairn.store.region.ApplyState;
import dev.cairn.store.region.LocalStateStorage;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests when a split flushes the engine, and crashes after one that did not.
final class SplitCrashTest extends StoreClusterFixture {
  private long parent;

  @BeforeEach
  void start() {
    parent = cluster.region().orElseThrow().id();
  }

  @Test
  void aChainOfUnflushedSplitsSurvivesRepeatedCrashes() throws IOException {
    List.of("a", "b", "c").forEach(key -> put(parent, key, "parent"));
    long child = split(parent, "m");
    List.of("b", "c").forEach(key -> put(child, key, "child"));
    long grandchild = split(child, "g");
    put(grandchild, "c", "grandchild");

    for (int crash = 0; crash < 2; crash++) {
      assertThat(isDurable(1, child)).isFalse();
      crash(1);
      assertThat(get(grandchild, "a")).isEqualTo("parent");
      assertThat(get(grandchild, "b")).isEqualTo("child");
      assertThat(get(grandchild, "c")).isEqualTo("grandchild");
    }
  }

  @Test
  void aWriteSurvivesOnTheOnlyRemainingStoreThatAcknowledgedIt() throws IOException {
    growToThree(cluster);
    put(parent, "a", "parent");
    long applied = applied(leader(parent), parent);
    for (int number : List.of(1, 2, 3)) {
      until(() -> applied(number, parent) >= applied);
      cluster.engine(number).flush();
    }
    long child = split(parent, "m");
    until(() -> cluster.raftLog(3).lastIndex(child) > ApplyState.INITIAL.index());
    cluster.isolate(3);
    until(() -> leader(child) != 3);
    put(child, "b", "child");
    // From now on no leader can tell store 2 that the split is committed.
    cluster.dropMessages(message -> message.group() == parent);
    cluster.stop(1);

    assertThat(isDurable(2, child)).isFalse();
    crash(2);
    cluster.reconnect(3);

    until(() -> cluster.leaderStore(child).isPresent());
    assertThat(get(child, "a")).isEqualTo("parent");
    assertThat(get(child, "b")).isEqualTo("child");
  }

  @Test
  void aSplitFlushesWhileAnOlderReleaseMayOpenTheDirectory() {
    cluster.setFormatLevel(FormatLevel.LEVEL_2);
    assertThat(isDurable(1, split(parent, "m"))).isTrue();
  }

  @Test
  void onlyTheFirstSplitAfterACompareAndSwapFlushes() throws IOException {
    var swap =
        new WriteCommand.CompareAndSwap(
            ColumnFamily.DEFAULT, "n".getBytes(UTF_8), null, "swapped".getBytes(UTF_8));
    until(() -> cluster.write(1, swap) instanceof WriteOutcome.Swapped);
    assertThat(isDurable(1, split(parent, "m"))).isTrue();

    long second = split(parent, "t");
    assertThat(isDurable(1, second)).isFalse();
    crash(1);
    assertThat(get(second, "n")).isEqualTo("swapped");
  }

  @Test
  void aSplitAfterAnUnflushedConfChangeFlushes() throws IOException {
    addVoter(cluster, 2);
    long child = split(parent, "m");
    until(() -> cluster.raftLog(1).lastIndex(child) > 0);
    assertThat(isDurable(1, child)).isTrue();
  }

  @Test
  @Tag("full")
  void aConfChangeIsSoonFlushedSoThatALaterSplitNeedNotBe() throws IOException {
    addVoter(cluster, 2);
    long applied = applied(1, parent);
    until(() -> LocalStateStorage.appliedDurably(cluster.engine(1), parent).index() >= applied);
    assertThat(isDurable(1, split(parent, "m"))).isFalse();
  }

  /// Returns the new Region, which ends at `key`, once it has a leader.
  private long split(long id, String key) {
    var at = Key.of(key);
    until(() -> {
      cluster.sendCommand(new RegionScheduleCommand.Split(id, region(id).epoch(), List.of(at)));
      return region(id).range().start().equals(at);
    });
    long child =
        LocalStateStorage.allPeers(cluster.engine(leader(id))).stream()
            .filter(state -> state.region().range().end().equals(at))
            .findFirst()
            .orElseThrow()
            .region()
            .id();
    until(() -> cluster.leaderStore(child).isPresent());
    return child;
  }

  private void crash(int number) throws IOException {
    cluster.kill(number);
    cluster.start(number);
  }

  private boolean isDurable(int number, long id) {
    return !LocalStateStorage.appliedDurably(cluster.engine(number), id).equals(ApplyState.NONE);
  }

  private long applied(int number, long id) {
    return LocalStateStorage.applied(cluster.engine(number), id).index();
  }

  private void put(long id, String key, String value) {
    until(() -> cluster.put(leader(id), region(id), key, value) instanceof WriteOutcome.Applied);
  }

  private String get(long id, String key) {
    return served(() -> cluster.get(leader(id), region(id), key)).orElseThrow();
  }

  private Region region(long id) {
    return cluster.region(id).orElseThrow();
  }

  private int leader(long id) {
    return cluster.leaderStore(id).orElseThrow();
  }
}
