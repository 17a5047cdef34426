package dev.cairn.testkit.cluster;

import static dev.cairn.testkit.cluster.ClusterSetup.growToThree;
import static dev.cairn.testkit.cluster.ClusterSetup.until;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Loop;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.store.command.ChangePeers.Kind;
import dev.cairn.store.command.ChangePeers.PeerChange;
import dev.cairn.store.message.RegionObserver.Event;
import dev.cairn.store.message.SplitOutcome;
import dev.cairn.store.pd.RegionScheduleCommand;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests the events that running stores send to a `RegionObserver`.
final class RegionObserverTest extends StoreClusterFixture {
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private final Loop loop = SystemEnv.create().loops().open("observer", failures::add);

  private record Seen(Event event, Region region) {}

  @Override
  @AfterEach
  void stop() {
    super.stop();
    loop.close();
    assertThat(failures).isEmpty();
  }

  private List<Seen> observe(int store) {
    var seen = new CopyOnWriteArrayList<Seen>();
    cluster
        .store(store)
        .addObserver(
            (event, region) -> {
              assertThat(loop.inLoop()).isTrue();
              seen.add(new Seen(event, region));
            },
            loop);
    return seen;
  }

  private static List<Event> eventsOf(long region, List<Seen> seen) {
    return seen.stream().filter(one -> one.region().id() == region).map(Seen::event).toList();
  }

  @Test
  void aTransferIsALossOnOneStoreAndAGainOnAnother() throws IOException {
    growToThree(cluster);
    long region = cluster.region().orElseThrow().id();
    int before = cluster.leaderStore().orElseThrow();
    int after = before % 3 + 1;
    var atOld = observe(before);
    var atNew = observe(after);

    until(() -> {
      cluster.requestLeaderTransfer(after);
      return eventsOf(region, atNew).contains(Event.LEADER_GAINED);
    });

    until(() -> eventsOf(region, atOld).contains(Event.LEADER_LOST));
    assertThat(eventsOf(region, atOld)).containsSubsequence(Event.LEADER_GAINED, Event.LEADER_LOST);
  }

  @Test
  void aSplitChangesBothPartsAndAMergeDestroysTheSource() {
    var seen = observe(1);
    var parts = ((SplitOutcome.Done) cluster.split(1, "m")).regions();
    var left = parts.getFirst();
    var right = parts.getLast();
    CompletableFuture.runAsync(() -> {}, loop::execute).join();
    assertThat(seen)
        .as("queued before the split is acknowledged")
        .contains(new Seen(Event.REGION_CHANGED, left), new Seen(Event.REGION_CHANGED, right));

    until(() -> cluster.hasNoPendingPeers(left.id()) && cluster.hasNoPendingPeers(right.id()));
    until(() -> {
      cluster.sendCommand(new RegionScheduleCommand.Merge(left.id(), left.epoch(), right));
      return eventsOf(left.id(), seen).contains(Event.PEER_DESTROYED);
    });

    assertThat(eventsOf(left.id(), seen))
        .contains(Event.LEADER_GAINED)
        .endsWith(Event.LEADER_LOST, Event.PEER_DESTROYED);
    until(() ->
        seen.stream()
            .filter(one -> one.event() == Event.REGION_CHANGED)
            .anyMatch(one -> one.region().range().equals(KeyRange.ALL)));
  }

  @Test
  void aNewPeerChangesWithItsSnapshotAndIsDestroyedByItsRemoval() throws IOException {
    long region = cluster.region().orElseThrow().id();
    var peer = new Peer(cluster.newId(), cluster.start(2), Peer.Role.LEARNER);
    var seen = observe(2);

    until(() -> {
      cluster.sendCommand(List.of(new PeerChange(Kind.ADD_LEARNER, peer.id(), peer.store())));
      return !seen.isEmpty();
    });
    assertThat(seen.getFirst().event()).isEqualTo(Event.REGION_CHANGED);
    assertThat(seen.getFirst().region().peers()).contains(peer);

    until(() -> {
      cluster.sendCommand(List.of(new PeerChange(Kind.REMOVE, peer.id(), peer.store())));
      return eventsOf(region, seen).contains(Event.PEER_DESTROYED);
    });
    assertThat(eventsOf(region, seen)).doesNotContain(Event.LEADER_GAINED, Event.LEADER_LOST);
  }
}
