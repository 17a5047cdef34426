package dev.cairn.testkit.cluster;

import static dev.cairn.testkit.cluster.ClusterSetup.until;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.engine.replicated.Peer;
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
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A source on stores 1 and 2 has prepared a merge, and has no leader while its target moves to
/// store 3. Once the target's version has changed too, PD's view no longer proves a rollback.
@Tag("full")
final class StrandedMergeSourceTest extends StoreClusterFixture {
  private long source;
  private long target;
  private long third;

  @BeforeEach
  void strandTheSource() throws IOException {
    ClusterSetup.addVoter(cluster, 2);
    cluster.start(3);
    var parts = new AtomicReference<List<Region>>(List.of());
    until(() -> {
      if (cluster.split(cluster.leaderStore().orElseThrow(), "m", "t")
          instanceof SplitOutcome.Done(var regions)) {
        parts.set(regions);
      }
      return !parts.get().isEmpty();
    });
    source = parts.get().get(0).id();
    target = parts.get().get(1).id();
    third = parts.get().get(2).id();
    until(() -> Stream.of(source, target, third).allMatch(cluster::hasNoPendingPeers));

    // A conf change waits in the target's log, so the merge cannot commit.
    cluster.dropMessages(this::isAppendOfTarget);
    var log = cluster.raftLog(leader(target));
    long end = log.lastIndex(target);
    var learner = new PeerChange(Kind.ADD_LEARNER, cluster.newId(), cluster.idOf(3));
    until(() -> {
      send(target, learner);
      return log.lastIndex(target) > end;
    });
    until(() -> {
      requestMerge(source, target);
      return isMerging(1) && isMerging(2);
    });
    cluster.dropMessages(message -> message.group() == source || isAppendOfTarget(message));
    until(() -> !leadsSource(1) && !leadsSource(2));
    cluster.dropMessages(message -> message.group() == source);
    until(() -> {
      send(target, learner);
      return region(target).peerOn(cluster.idOf(3)) != null;
    });
    moveToStore3(target);
  }

  private boolean isAppendOfTarget(GroupMessage message) {
    return message.group() == target
        && message instanceof GroupMessage.OfRaft raft
        && raft.message() instanceof Message.Append;
  }

  private Region region(long id) {
    return cluster.region(id).orElseThrow();
  }

  private int leader(long id) {
    return cluster.leaderStore(id).orElseThrow();
  }

  private boolean leadsSource(int number) {
    return cluster.store(number).inspection().peers().stream()
        .anyMatch(peer -> peer.region().id() == source && peer.isLeader());
  }

  private boolean isMerging(int number) {
    return LocalStateStorage.peer(cluster.engine(number), source).orElseThrow().phase()
        == LocalPeerState.Phase.MERGING;
  }

  private void send(long id, PeerChange change) {
    cluster.sendCommand(
        new RegionScheduleCommand.ConfChange(id, region(id).epoch(), List.of(change)));
  }

  private void requestMerge(long from, long into) {
    cluster.sendCommand(new RegionScheduleCommand.Merge(from, region(from).epoch(), region(into)));
  }

  private void addLearner(long id, int number) {
    var learner = new PeerChange(Kind.ADD_LEARNER, cluster.newId(), cluster.idOf(number));
    until(() -> {
      send(id, learner);
      return region(id).peerOn(learner.store()) != null;
    });
  }

  /// The Region already has a learner there.
  private void moveToStore3(long id) {
    var voter = region(id).peerOn(cluster.idOf(3)).as(Peer.Role.VOTER);
    until(() -> {
      send(id, new PeerChange(Kind.ADD_VOTER, voter.id(), voter.store()));
      return region(id).peers().contains(voter);
    });
    for (int number : List.of(1, 2)) {
      var old = region(id).peerOn(cluster.idOf(number));
      until(() -> {
        if (leader(id) == 3) {
          send(id, new PeerChange(Kind.REMOVE, old.id(), old.store()));
        } else {
          cluster.sendCommand(
              new RegionScheduleCommand.TransferLeader(id, region(id).epoch(), voter));
        }
        return region(id).peerOn(old.store()) == null
            && LocalStateStorage.peer(cluster.engine(number), id).orElseThrow().isTombstone();
      });
    }
  }

  private void assertRollsBackWithAPeerOf(long holder) {
    cluster.dropMessages(_ -> false);
    until(() -> leadsSource(1) || leadsSource(2));
    long lookups = cluster.pdRegionLookups();
    until(() -> cluster.pdRegionLookups() >= lookups + 2);
    assertThat(isMerging(1)).as("without a peer of the target").isTrue();

    addLearner(holder, leader(source));
    until(() ->
        cluster.put(leader(source), region(source), "a", "1") instanceof WriteOutcome.Applied);
  }

  @Test
  void aPeerOfATargetThatHasSplitEndsTheMerge() {
    long version = region(target).epoch().version();
    until(() -> {
      cluster.sendCommand(
          new RegionScheduleCommand.Split(target, region(target).epoch(), List.of(Key.of("p"))));
      return region(target).epoch().version() > version;
    });
    assertRollsBackWithAPeerOf(target);
  }

  @Test
  void aPeerOfTheRegionThatAbsorbedTheTargetEndsTheMerge() {
    addLearner(third, 3);
    moveToStore3(third);
    until(() -> {
      requestMerge(target, third);
      return region(third).range().contains(Key.of("m"));
    });
    assertRollsBackWithAPeerOf(third);
  }
}
