package dev.cairn.testkit.cluster;

import static dev.cairn.testkit.cluster.ClusterSetup.growToThree;
import static dev.cairn.testkit.cluster.ClusterSetup.until;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.raft.Message;
import dev.cairn.store.message.SplitOutcome;
import dev.cairn.store.pd.RegionScheduleCommand;
import dev.cairn.store.region.LocalStateStorage;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests a store that has a split in its log but never learns that it committed. The parent is then
/// merged into the new Region, which needs this store's vote.
final class MissedSplitTest extends StoreClusterFixture {
  @BeforeEach
  void start() throws IOException {
    growToThree(cluster);
  }

  @Test
  void theStoreVotesAlthoughItNeverAppliesTheSplit() throws IOException {
    var whole = cluster.region().orElseThrow();
    int leader = cluster.leaderStore().orElseThrow();
    var others = List.of(1, 2, 3).stream().filter(store -> store != leader).toList();
    int late = others.getFirst();
    until(() -> cluster.put(leader, "a", "1") instanceof WriteOutcome.Applied);

    long lateId = cluster.idOf(late);
    cluster.dropMessages(
        message -> message.to().store() == lateId && !carriesEntries(message, whole.id()));
    var parts = ((SplitOutcome.Done) cluster.split(leader, "m")).regions();
    long split = cluster.raftLog(leader).lastIndex(whole.id());
    until(() -> cluster.raftLog(late).lastIndex(whole.id()) >= split);
    // Its acknowledgement must still arrive: no merge starts while a peer may lack the split.
    cluster.dropMessages(message -> message.to().store() == lateId);

    long part = parts.getFirst().id();
    until(() -> cluster.leaderStore(part).isPresent());
    until(() -> {
      var target = cluster.region(part).orElseThrow();
      var source = cluster.region(whole.id()).orElseThrow();
      cluster.sendCommand(new RegionScheduleCommand.Merge(whole.id(), source.epoch(), target));
      return cluster.region(part).orElseThrow().range().equals(KeyRange.ALL);
    });
    int lost = cluster.leaderStore(part).orElseThrow();
    int left = lost == leader ? others.getLast() : leader;
    until(() ->
        LocalStateStorage.peer(cluster.engine(left), part)
            .filter(state -> state.region().range().equals(KeyRange.ALL))
            .isPresent());

    cluster.stop(lost);
    cluster.dropMessages(_ -> false);
    until(() -> serves(left, part) || serves(late, part));
  }

  private boolean serves(int store, long part) {
    Region region = cluster.region(part).orElseThrow();
    return cluster.put(store, region, "b", "2") instanceof WriteOutcome.Applied;
  }

  private static boolean carriesEntries(GroupMessage message, long region) {
    return message.group() == region
        && message instanceof GroupMessage.OfRaft raft
        && raft.message() instanceof Message.Append append
        && !append.entries().isEmpty();
  }
}
