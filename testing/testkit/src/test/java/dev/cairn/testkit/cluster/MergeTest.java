package dev.cairn.testkit.cluster;

import static dev.cairn.testkit.cluster.ClusterSetup.growToThree;
import static dev.cairn.testkit.cluster.ClusterSetup.served;
import static dev.cairn.testkit.cluster.ClusterSetup.until;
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
import dev.cairn.store.pd.RegionScheduleCommand;
import dev.cairn.store.region.LocalPeerState;
import dev.cairn.store.region.LocalStateStorage;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests Region merges on several stores, through the stores' public API.
final class MergeTest extends StoreClusterFixture {
  private static final List<Integer> STORES = List.of(1, 2, 3);

  private Region left;
  private Region right;

  @BeforeEach
  void startAndSplit() throws IOException {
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
    until(() -> cluster.hasNoPendingPeers(left.id()) && cluster.hasNoPendingPeers(right.id()));
  }

  private void put(Region region, String key, String value) {
    until(() ->
        cluster.leaderStore(region.id()).isPresent()
            && cluster.put(cluster.leaderStore(region.id()).get(), region, key, value)
                instanceof WriteOutcome.Applied);
  }

  private String get(String key) {
    return served(() -> cluster.get(leaderOf(right), mergedRegion(), key)).orElseThrow();
  }

  private Region mergedRegion() {
    return cluster.region(right.id()).orElseThrow();
  }

  private void requestMerge() {
    var source = cluster.region(left.id()).orElseThrow();
    cluster.sendCommand(new RegionScheduleCommand.Merge(left.id(), source.epoch(), mergedRegion()));
  }

  private boolean isMerged() {
    return mergedRegion().range().equals(KeyRange.ALL);
  }

  private void merge() {
    until(() -> {
      requestMerge();
      return isMerged();
    });
  }

  private boolean isMergedOn(int number) {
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
  void aMergeKeepsTheDataOfBothRegions() {
    merge();
    assertThat(mergedRegion().epoch().version())
        .isGreaterThan(Math.max(left.epoch().version(), right.epoch().version()));
    assertThat(get("a")).isEqualTo("1");
    assertThat(get("z")).isEqualTo("2");
    STORES.forEach(number -> until(() -> isMergedOn(number)));
  }

  @Test
  void aMergeSurvivesACrashOfEveryStore() throws IOException {
    merge();
    put(mergedRegion(), "b", "3");
    for (int number : STORES) {
      cluster.kill(number);
    }
    for (int number : STORES) {
      cluster.start(number);
    }
    STORES.forEach(number -> until(() -> isMergedOn(number)));
    assertThat(get("a")).isEqualTo("1");
    assertThat(get("b")).isEqualTo("3");
  }

  @Test
  void aLaggingStoreCatchesUpTheSourceLogFromTheTargetLog() {
    int away = STORES.stream().filter(number -> number != leaderOf(left)).findFirst().orElseThrow();
    until(() -> leaderOf(right) != away || stepAside(right));
    cluster.isolate(away);
    put(left, "a", "later");
    merge();
    cluster.reconnect(away);
    until(() -> isMergedOn(away));
    assertThat(get("a")).isEqualTo("later");
  }

  /// The merge is committed or rolled back, depending on how far it had progressed.
  @Test
  void unsafeRecoveryRestoresRegionsInTheMiddleOfAMerge() {
    long target = right.id();
    cluster.dropMessages(message -> message.group() == target);
    until(() -> {
      requestMerge();
      return LocalStateStorage.peer(cluster.engine(3), left.id())
          .filter(source -> source.phase() == LocalPeerState.Phase.MERGING)
          .isPresent();
    });
    var lost = ClusterSetup.loseAllBut(cluster, 3);
    cluster.dropMessages(_ -> false);
    until(() -> {
      ClusterSetup.runUnsafeRecovery(cluster, 3, lost);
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
          } catch (ReadRejectedException e) {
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
  void aFarLaggingStoreGetsOneSnapshotForBothRegions() {
    int away = STORES.stream().filter(number -> number != leaderOf(left)).findFirst().orElseThrow();
    until(() -> leaderOf(right) != away || stepAside(right));
    cluster.isolate(away);
    merge();
    long before = cluster.snapshotsDelivered();
    String large = "x".repeat(64 << 10);
    until(() -> {
      put(mergedRegion(), "b", large);
      return cluster.raftLog(leaderOf(right)).truncatedIndex(right.id())
          > cluster.raftLog(away).lastIndex(right.id());
    });
    cluster.reconnect(away);
    until(() -> isMergedOn(away));
    assertThat(cluster.snapshotsDelivered()).isGreaterThan(before);
  }

  @Test
  void aMergeIsRolledBackIfTheTargetEpochChanged() {
    int number = leaderOf(right);
    cluster.dropMessages(message ->
        message.group() == right.id()
            && message instanceof GroupMessage.OfRaft raft
            && raft.message() instanceof Message.Append);
    var target = mergedRegion();
    var learner =
        target.peers().stream()
            .filter(peer -> peer.store() != cluster.idOf(number))
            .findFirst()
            .orElseThrow();
    var demotion =
        new RegionScheduleCommand.ConfChange(
            right.id(),
            target.epoch(),
            List.of(new PeerChange(Kind.ADD_LEARNER, learner.id(), learner.store())));
    long end = cluster.raftLog(number).lastIndex(right.id());
    // After each quorum check, the leader rejects conf changes until a follower has responded.
    until(() -> {
      cluster.sendCommand(demotion);
      return cluster.raftLog(number).lastIndex(right.id()) > end;
    });
    until(() -> {
      requestMerge();
      return cluster.region(left.id()).orElseThrow().epoch().version() > left.epoch().version();
    });
    cluster.dropMessages(_ -> false);
    until(() ->
        cluster.region(left.id()).orElseThrow().epoch().version() == left.epoch().version() + 2);
    assertThat(isMerged()).isFalse();
    put(cluster.region(left.id()).orElseThrow(), "a", "again");
    merge();
    assertThat(get("a")).isEqualTo("again");
  }
}
