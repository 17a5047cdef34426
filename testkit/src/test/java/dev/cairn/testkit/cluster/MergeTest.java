package dev.cairn.testkit.cluster;

import static dev.cairn.testkit.cluster.Steps.growToThree;
import static dev.cairn.testkit.cluster.Steps.until;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.raft.Message;
import dev.cairn.store.command.ChangePeers.Kind;
import dev.cairn.store.command.ChangePeers.PeerChange;
import dev.cairn.store.message.SplitOutcome;
import dev.cairn.store.region.LocalPeerState;
import dev.cairn.store.region.LocalStateStorage;
import dev.cairn.store.report.RegionScheduleCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests Region merges on several stores, through the stores' public API.
final class MergeTest {
  private static final List<Integer> STORES = List.of(1, 2, 3);

  @TempDir Path root;
  private StoreCluster cluster;
  private Region left;
  private Region right;

  @BeforeEach
  void divide() throws IOException {
    cluster = new StoreCluster(root);
    cluster.start(1);
    until(() -> cluster.leaderStore().isPresent());
    growToThree(cluster);
    var parts = new AtomicReference<List<Region>>(List.of());
    until(() -> {
      if (cluster.split(leader(), "m") instanceof SplitOutcome.Done(var regions)) {
        parts.set(regions);
      }
      return parts.get().size() == 2;
    });
    left = parts.get().getFirst();
    right = parts.get().getLast();
    put(left, "a", "1");
    put(right, "z", "2");
    // A store that is isolated before it applies the split would block every merge.
    until(() -> cluster.nobodyIsPending(left.id()) && cluster.nobodyIsPending(right.id()));
  }

  private int leader() {
    until(() -> cluster.leaderStore().isPresent());
    return cluster.leaderStore().orElseThrow();
  }

  @AfterEach
  void stop() {
    cluster.close();
    assertThat(cluster.failures()).isEmpty();
  }

  private void put(Region region, String key, String value) {
    until(() ->
        cluster.leaderStore(region.id()).isPresent()
            && cluster.put(cluster.leaderStore(region.id()).get(), region, key, value)
                instanceof WriteOutcome.Applied);
  }

  private String get(String key) {
    until(() -> {
      try {
        return cluster.get(cluster.leaderStore(right.id()).orElseThrow(), whole(), key).isPresent();
      } catch (RefusedException e) {
        return false;
      }
    });
    return cluster.get(cluster.leaderStore(right.id()).orElseThrow(), whole(), key).orElseThrow();
  }

  private Region whole() {
    return cluster.region(right.id()).orElseThrow();
  }

  private void orderMerge() {
    var source = cluster.region(left.id()).orElseThrow();
    cluster.order(new RegionScheduleCommand.Merge(left.id(), source.epoch(), whole()));
  }

  private boolean isWhole() {
    return whole().range().equals(KeyRange.ALL);
  }

  private void merge() {
    until(() -> {
      orderMerge();
      return isWhole();
    });
  }

  private boolean isWholeOn(int number) {
    var source = LocalStateStorage.peer(cluster.engine(number), left.id());
    var target = LocalStateStorage.peer(cluster.engine(number), right.id());
    return source.isPresent()
        && source.get().phase() == LocalPeerState.Phase.TOMBSTONE
        && target.isPresent()
        && target.get().phase() == LocalPeerState.Phase.NORMAL
        && target.get().region().range().equals(KeyRange.ALL)
        && target.get().mergedSources().equals(List.of(left.id()))
        && !cluster.raftLog(number).groups().contains(left.id());
  }

  @Test
  void twoNeighboursBecomeOneWithAllThatTheyHold() {
    merge();
    assertThat(whole().epoch().version())
        .isGreaterThan(Math.max(left.epoch().version(), right.epoch().version()));
    assertThat(get("a")).isEqualTo("1");
    assertThat(get("z")).isEqualTo("2");
    STORES.forEach(number -> until(() -> isWholeOn(number)));
  }

  @Test
  void aCrashOfEveryStoreRightBehindAMergeUndoesNothing() throws IOException {
    merge();
    put(whole(), "b", "3");
    for (int number : STORES) {
      cluster.kill(number);
    }
    for (int number : STORES) {
      cluster.start(number);
    }
    STORES.forEach(number -> until(() -> isWholeOn(number)));
    assertThat(get("a")).isEqualTo("1");
    assertThat(get("b")).isEqualTo("3");
  }

  @Test
  void aStoreThatWasAwayFindsTheEndOfTheSourcesLogInTheTargets() {
    int away = STORES.stream().filter(number -> number != leaderOf(left)).findFirst().orElseThrow();
    until(() -> leaderOf(right) != away || stepAside(right));
    cluster.cutOff(away);
    put(left, "a", "later");
    merge();
    cluster.reconnect(away);
    until(() -> isWholeOn(away));
    assertThat(get("a")).isEqualTo("later");
  }

  /// The merge is committed or rolled back, depending on how far it had progressed.
  @Test
  void regionsInTheMiddleOfAMergeAreBroughtBackWhenMostStoresAreLost() {
    long target = right.id();
    cluster.lose(message -> message.group() == target);
    until(() -> {
      orderMerge();
      return LocalStateStorage.peer(cluster.engine(3), left.id())
          .filter(source -> source.phase() == LocalPeerState.Phase.MERGING)
          .isPresent();
    });
    var lost = Steps.loseAllBut(cluster, 3);
    cluster.lose(_ -> false);
    until(() -> {
      Steps.rescue(cluster, 3, lost);
      return isServedBy(3, "a", "1")
          && isServedBy(3, "z", "2")
          && cluster.store(3).inspection().peers().stream()
              .allMatch(peer -> peer.region().hasQuorumWithout(lost::contains));
    });
  }

  private boolean isServedBy(int number, String key, String value) {
    return cluster.store(number).inspection().peers().stream()
        .filter(peer -> peer.region().range().contains(Key.of(key)))
        .anyMatch(peer -> {
          try {
            return cluster.get(number, peer.region(), key).equals(Optional.of(value));
          } catch (RefusedException e) {
            return false;
          }
        });
  }

  private int leaderOf(Region region) {
    return cluster.leaderStore(region.id()).orElseThrow();
  }

  private boolean stepAside(Region region) {
    cluster.store(leaderOf(region)).transferAllLeaders();
    return false;
  }

  @Test
  void aStoreThatWasAwayForLongGetsASnapshotInThePlaceOfBoth() {
    int away = STORES.stream().filter(number -> number != leaderOf(left)).findFirst().orElseThrow();
    until(() -> leaderOf(right) != away || stepAside(right));
    cluster.cutOff(away);
    merge();
    long before = cluster.snapshotsDelivered();
    String large = "x".repeat(64 << 10);
    until(() -> {
      put(whole(), "b", large);
      return cluster.raftLog(leaderOf(right)).truncatedIndex(right.id())
          > cluster.raftLog(away).lastIndex(right.id());
    });
    cluster.reconnect(away);
    until(() -> isWholeOn(away));
    assertThat(cluster.snapshotsDelivered()).isGreaterThan(before);
  }

  @Test
  void aMergeIntoARegionThatHasBecomeAnotherOneIsTakenBack() {
    int number = leaderOf(right);
    cluster.lose(message ->
        message.group() == right.id()
            && message instanceof GroupMessage.OfRaft raft
            && raft.message() instanceof Message.Append);
    var target = whole();
    var learner =
        target.peers().stream()
            .filter(peer -> peer.store() != cluster.idOf(number))
            .findFirst()
            .orElseThrow();
    cluster.order(
        new RegionScheduleCommand.ConfChange(
            right.id(),
            target.epoch(),
            List.of(new PeerChange(Kind.ADD_LEARNER, learner.id(), learner.store()))));
    until(() -> {
      orderMerge();
      return cluster.region(left.id()).orElseThrow().epoch().version() > left.epoch().version();
    });
    cluster.lose(_ -> false);
    until(() ->
        cluster.region(left.id()).orElseThrow().epoch().version() == left.epoch().version() + 2);
    assertThat(isWhole()).isFalse();
    put(cluster.region(left.id()).orElseThrow(), "a", "again");
    merge();
    assertThat(get("a")).isEqualTo("again");
  }
}
