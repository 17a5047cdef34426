package dev.cairn.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.engine.replicated.Region;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.raft.Message;
import dev.cairn.store.command.ChangePeers;
import dev.cairn.store.pd.RegionScheduleCommand;
import dev.cairn.store.region.LocalPeerState;
import dev.cairn.store.region.LocalStateStorage;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Merges that race with other changes of their target. Store 0 leads all Regions at first.
@ExtendWith(QuietLogsExtension.class)
final class MergeRacesTest {
  private static final int LEADING = 0;
  private static final int LAGGING = 2;

  @AutoClose private final IdleCluster cluster = new IdleCluster();
  private final long source = cluster.regions().get(0).id();
  private final long target = cluster.regions().get(1).id();
  private final long third = cluster.regions().get(2).id();

  MergeRacesTest() {
    List.of(source, target, third).forEach(id -> transferLeader(id, LEADING));
  }

  @Test
  void aMergeIsRolledBackIfItsTargetWasMergedIntoAThirdRegion() {
    long version = proposeMergeWithoutCommitting();
    merge(target, third);
    awaitRollback(version);
  }

  @Test
  void aMergeIsRolledBackIfItsTargetSplitAndLeftTheStoreOfTheSourceLeader() {
    long version = proposeMergeWithoutCommitting();
    split(target, keyInTarget());
    transferLeader(target, 1);
    changePeer(target, ChangePeers.Kind.REMOVE, LEADING);
    cluster.until("the target has left", () -> isDestroyed(target, LEADING));
    awaitRollback(version);
  }

  @Test
  void aSourceWaitsForATargetThatASplitHasYetToCreate() {
    dropToLaggingStore(message -> message.group() != source);
    long newTarget = split(target, keyInTarget());
    merge(source, newTarget);
    cluster.run(20);
    assertThat(state(newTarget, LAGGING)).isEmpty();
    assertSourceWaitsAndIsThenMerged();
  }

  @Test
  void aRegionSplitFromTheTargetDoesNotReplaceASourceThatIsStillNeeded() {
    var boundary = region(target).range().start();
    dropToLaggingStore(message -> message.group() == target);
    merge(source, target);
    split(target, boundary);
    cluster.run(20);
    assertSourceWaitsAndIsThenMerged();
  }

  @Test
  void aLearnerOfTheSourceFindsOutAboutAMergeThatItMissed() {
    changePeer(source, ChangePeers.Kind.ADD_LEARNER, LAGGING);
    changePeer(target, ChangePeers.Kind.ADD_LEARNER, LAGGING);
    dropToLaggingStore(_ -> true);
    merge(source, target);
    changePeer(target, ChangePeers.Kind.REMOVE, LAGGING);
    // A hibernated learner would ask its leader. A restarted one knows no leader.
    var node = cluster.sim.stores().get(LAGGING);
    node.kill(false);
    node.start();
    cluster.run(3);
    assertThat(isDestroyed(source, LAGGING)).isFalse();
    cluster.sim.dropMessages(_ -> false);
    cluster.until("the learner is destroyed", () -> isDestroyed(source, LAGGING));
  }

  /// Returns the source's version before the merge.
  private long proposeMergeWithoutCommitting() {
    cluster.sim.dropMessages(message ->
        message.group() == source
            && message instanceof GroupMessage.OfRaft raft
            && raft.message() instanceof Message.Append);
    send(new RegionScheduleCommand.Merge(source, region(source).epoch(), region(target)));
    return region(source).epoch().version();
  }

  /// Preparing the merge and rolling it back each raise the version.
  private void awaitRollback(long version) {
    cluster.sim.dropMessages(_ -> false);
    cluster.until(
        "the merge is rolled back", () -> region(source).epoch().version() == version + 2);
  }

  private void assertSourceWaitsAndIsThenMerged() {
    assertThat(state(source, LAGGING))
        .map(LocalPeerState::phase)
        .contains(LocalPeerState.Phase.MERGING);
    cluster.sim.dropMessages(_ -> false);
    cluster.until("the source is destroyed", () -> isDestroyed(source, LAGGING));
    cluster.awaitConvergence();
  }

  /// Spares liveness messages, so that the store does not count as down.
  private void dropToLaggingStore(Predicate<GroupMessage> filter) {
    long store = cluster.store(LAGGING).id();
    cluster.sim.dropMessages(message ->
        message.to().store() == store
            && !(message instanceof GroupMessage.StoreAlive)
            && filter.test(message));
  }

  private void merge(long from, long into) {
    send(new RegionScheduleCommand.Merge(from, region(from).epoch(), region(into)));
    cluster.until("the merge commits", () -> isDestroyed(from, LEADING));
  }

  /// Returns the id of the new Region, which is the left part.
  private long split(long id, Key key) {
    send(new RegionScheduleCommand.Split(id, region(id).epoch(), List.of(key)));
    cluster.until("the Region splits", () -> region(id).range().start().equals(key));
    return find(info -> info.region().range().end().equals(key)).id();
  }

  private void changePeer(long id, ChangePeers.Kind kind, int store) {
    var epoch = region(id).epoch();
    var peer = region(id).peerOn(cluster.store(store).id());
    send(
        new RegionScheduleCommand.ConfChange(
            id, epoch, List.of(new ChangePeers.PeerChange(kind, peer.id(), peer.store()))));
    cluster.until("the peer changes", () -> epoch.isOlderThan(region(id).epoch()));
  }

  private void transferLeader(long id, int store) {
    var peer = region(id).peerOn(cluster.store(store).id());
    cluster.until(
        "the leader moves",
        () -> {
          send(new RegionScheduleCommand.TransferLeader(id, region(id).epoch(), peer));
          return peer.equals(find(info -> info.id() == id).leader());
        });
  }

  private void send(RegionScheduleCommand command) {
    cluster.sim.sendCommand(command, find(info -> info.id() == command.region()).leader().store());
    cluster.run(1);
  }

  /// The second Region covers the keys that start with `b`.
  private static Key keyInTarget() {
    return Key.of("bm");
  }

  private Region region(long id) {
    return find(info -> info.id() == id).region();
  }

  private RegionInfo find(Predicate<RegionInfo> filter) {
    return cluster.regions().stream().filter(filter).findFirst().orElseThrow();
  }

  private Optional<LocalPeerState> state(long id, int store) {
    return LocalStateStorage.peer(cluster.sim.stores().get(store).memory(), id);
  }

  private boolean isDestroyed(long id, int store) {
    return state(id, store).orElseThrow().isTombstone();
  }
}
