package dev.cairn.testkit.cluster;

import static dev.cairn.testkit.cluster.ClusterSetup.growToThree;
import static dev.cairn.testkit.cluster.ClusterSetup.loseAllBut;
import static dev.cairn.testkit.cluster.ClusterSetup.runUnsafeRecovery;
import static dev.cairn.testkit.cluster.ClusterSetup.served;
import static dev.cairn.testkit.cluster.ClusterSetup.until;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.store.command.ChangePeers.Kind;
import dev.cairn.store.command.ChangePeers.PeerChange;
import dev.cairn.store.pd.LocalRecoveryPlan;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Tests the temporary or permanent loss of a majority of a Region's stores.
final class LostQuorumTest extends StoreClusterFixture {
  /// Writes data, waits until all stores have it, and returns a follower's store.
  private int fill() throws IOException {
    growToThree(cluster);
    for (int i = 0; i < 50; i++) {
      put("k" + i, "v" + i);
    }
    int survivor = cluster.leaderStore().orElseThrow() == 3 ? 2 : 3;
    until(() -> holds(survivor, "k49", "v49", true));
    return survivor;
  }

  private String errorFrom(int number) {
    var rejection = new ArrayList<String>();
    until(() -> {
      boolean named =
          cluster.put(number, "k", "v") instanceof WriteOutcome.Refused(var error)
              && error instanceof RegionError.NoQuorum
              && rejection.add(error.message());
      return named;
    });
    return rejection.getFirst();
  }

  @Test
  void theErrorNamesTheMissingStoresAndServiceResumesAfterHealing() throws IOException {
    int survivor = fill();
    var others = new ArrayList<>(List.of(1, 2, 3));
    others.remove(Integer.valueOf(survivor));
    cluster.isolate(survivor);
    long region = cluster.region().orElseThrow().id();
    assertThat(errorFrom(survivor))
        .startsWith("region " + region + " has lost its quorum")
        .contains("store " + cluster.idOf(survivor) + " (this one)")
        .contains("store " + cluster.idOf(others.get(0)) + " (silent since ")
        .contains("store " + cluster.idOf(others.get(1)) + " (silent since ");
    cluster.reconnect(survivor);
    put("k", "again");
    until(() -> holds(survivor, "k", "again", true));
  }

  @Test
  void unsafeRecoveryKeepsTheSurvivorsData() throws IOException {
    int survivor = fill();
    var lost = loseAllBut(cluster, survivor);
    var _ = errorFrom(survivor);
    runUnsafeRecovery(cluster, survivor, lost);
    until(() -> cluster.leaderStore().equals(Optional.of(survivor)));
    put("after", "rescue");
    for (int i = 0; i < 50; i++) {
      var key = "k" + i;
      assertThat(served(() -> cluster.get(survivor, key, false))).contains("v" + i);
    }
    until(() -> cluster.region().orElseThrow().hasQuorumWithout(lost::contains));
    assertThat(cluster.region().orElseThrow().peers())
        .extracting(Peer::role)
        .containsExactlyInAnyOrder(Peer.Role.VOTER, Peer.Role.LEARNER, Peer.Role.LEARNER);
    // Conf changes work again, without the lost peers.
    for (var peer : cluster.region().orElseThrow().peers()) {
      if (peer.isLearner()) {
        until(() -> {
          cluster.sendCommand(List.of(new PeerChange(Kind.REMOVE, peer.id(), peer.store())));
          return cluster.region().orElseThrow().peer(peer.id()) == null;
        });
      }
    }
    ClusterSetup.addVoter(cluster, 4);
    assertThat(served(() -> cluster.get(survivor, "after", false))).contains("rescue");
  }

  /// The store was declared lost but was only partitioned.
  @Test
  void aRemovedStoreThatLeadsServesNothingMore() {
    put("k", "v");
    cluster.notifyRemoved(1);
    assertThat(cluster.put(1, "k", "w"))
        .isInstanceOfSatisfying(
            WriteOutcome.Refused.class,
            refused -> assertThat(refused.error().message()).contains("has stopped"));
    assertThat(cluster.failures())
        .singleElement()
        .satisfies(why -> assertThat(why).hasMessageContaining("was removed from the cluster"));
    cluster.failures().clear();
  }

  @Test
  void aCrashOnlyDelaysUnsafeRecovery() throws IOException {
    int survivor = fill();
    var lost = loseAllBut(cluster, survivor);
    runUnsafeRecovery(cluster, survivor, lost);
    cluster.kill(survivor);
    cluster.start(survivor);
    until(() -> {
      runUnsafeRecovery(cluster, survivor, lost);
      return cluster.put(survivor, "after", "crash") instanceof WriteOutcome.Applied;
    });
    for (int i = 0; i < 50; i++) {
      var key = "k" + i;
      assertThat(served(() -> cluster.get(survivor, key, false))).contains("v" + i);
    }
  }

  @Test
  void aRegionWithNoSurvivingPeerIsRecreatedEmpty() throws IOException {
    put("k", "v");
    long store = cluster.start(2);
    cluster.stop(1);
    var region =
        new Region(
            cluster.newId(),
            KeyRange.ALL,
            new Epoch(1, 9),
            List.of(new Peer(cluster.newId(), store, Peer.Role.VOTER)));
    var order = new LocalRecoveryPlan(Set.of(99L), List.of(), List.of(region));
    cluster.sendCommand(2, order);
    until(() -> cluster.put(2, region, "new", "life") instanceof WriteOutcome.Applied);
    // PD repeats the command until a report shows that it was applied.
    cluster.sendCommand(2, order);
    assertThat(cluster.get(2, region, "new")).contains("life");
    assertThat(cluster.get(2, region, "k")).isEmpty();
    assertThat(cluster.store(2).regionCount()).isEqualTo(1);
  }
}
