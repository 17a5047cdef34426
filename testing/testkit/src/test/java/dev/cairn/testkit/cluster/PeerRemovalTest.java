package dev.cairn.testkit.cluster;

import static dev.cairn.testkit.cluster.ClusterSetup.addVoter;
import static dev.cairn.testkit.cluster.ClusterSetup.growToThree;
import static dev.cairn.testkit.cluster.ClusterSetup.until;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.raft.Message;
import dev.cairn.store.command.ChangePeers.Kind;
import dev.cairn.store.command.ChangePeers.PeerChange;
import dev.cairn.store.region.LocalStateStorage;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests how removed, stale and uninitialized peers are destroyed or kept.
@Tag("full")
final class PeerRemovalTest extends StoreClusterFixture {
  @Test
  void aRemovedPeersDataIsDeleted() throws IOException {
    growToThree(cluster);
    put("a", "1");
    int leader = leader();
    int victim = leader == 3 ? 2 : 3;
    var peer = cluster.peerOn(victim);
    until(() -> {
      cluster.sendCommand(List.of(new PeerChange(Kind.REMOVE, peer.id(), peer.store())));
      return cluster.region().orElseThrow().peer(peer.id()) == null;
    });
    until(() -> cluster.store(victim).regionCount() == 0);
    assertThat(cluster.engine(victim).get(ColumnFamily.DEFAULT, new byte[] {'z', 'a'})).isNull();
    assertThat(cluster.raftLog(victim).groups()).isEmpty();
    put("a", "2");
  }

  @Test
  void aStalePeerLearnsOfItsRemoval() throws IOException {
    growToThree(cluster);
    int leader = leader();
    int victim = leader == 3 ? 2 : 3;
    var peer = cluster.peerOn(victim);
    cluster.isolate(victim);
    until(() -> {
      cluster.sendCommand(List.of(new PeerChange(Kind.REMOVE, peer.id(), peer.store())));
      return cluster.region().orElseThrow().peer(peer.id()) == null;
    });
    put("a", "1");
    cluster.reconnect(victim);
    until(() -> cluster.store(victim).regionCount() == 0);
  }

  /// Found by `cairn sim --seed 8000979`.
  @Test
  void aHibernatedStalePeerLearnsOfItsRemoval() throws IOException {
    growToThree(cluster);
    put("a", "1");
    int victim = leader() == 3 ? 2 : 3;
    var peer = cluster.peerOn(victim);
    until(() -> cluster.store(leader()).hibernatedCount() == 1);
    // The stores see each other as alive, so the peer normally stays hibernated. If a pause of the
    // JVM wakes it, its vote requests must not keep the leader awake.
    cluster.dropMessages(message ->
        (message.to().store() == peer.store() || message.from().store() == peer.store())
            && !(message instanceof GroupMessage.StoreAlive));
    until(() -> {
      cluster.sendCommand(List.of(new PeerChange(Kind.REMOVE, peer.id(), peer.store())));
      return cluster.region().orElseThrow().peer(peer.id()) == null;
    });
    until(() -> cluster.store(leader()).hibernatedCount() == 1);
    cluster.dropMessages(_ -> false);
    until(() -> cluster.store(victim).regionCount() == 0);
  }

  @Test
  void anUninitializedPeerIsNotDestroyedByStalePdMetadata() throws IOException {
    put("a", "1");
    long region = cluster.region().orElseThrow().id();
    long store = cluster.start(2);
    var peer = new Peer(cluster.newId(), store, Peer.Role.LEARNER);
    cluster.dropRegionHeartbeats(true);
    // The peer is created by a message, but the leader never learns that it needs a snapshot.
    cluster.dropMessages(message -> message.from().id() == peer.id());
    cluster.sendCommand(List.of(new PeerChange(Kind.ADD_LEARNER, peer.id(), store)));
    until(() -> cluster.store(2).regionCount() == 1);
    assertThat(hasPeer(1, region, peer)).isTrue();
    cluster.dropMessages(
        message -> message.from().id() == peer.id() || message.to().id() == peer.id());
    long asked = cluster.pdRegionLookups();
    until(() -> cluster.pdRegionLookups() > asked + 1);
    cluster.dropMessages(_ -> false);
    cluster.dropRegionHeartbeats(false);
    until(() -> holds(2, "a", "1", true));
  }

  /// A peer removed before it was initialized knows the newest epoch, but not the members.
  @Test
  void aTombstoneDoesNotTellALiveVoterThatItWasRemoved() throws IOException {
    growToThree(cluster);
    addVoter(cluster, 4);
    put("a", "1");
    long region = cluster.region().orElseThrow().id();
    int behind = leader() == 4 ? 3 : 4;
    var behindPeer = cluster.peerOn(behind);
    var blank = new Peer(cluster.newId(), cluster.start(5), Peer.Role.VOTER);
    cluster.dropMessages(message -> message.from().id() == blank.id());
    until(() -> {
      cluster.sendCommand(List.of(new PeerChange(Kind.ADD_VOTER, blank.id(), blank.store())));
      return hasPeer(behind, region, blank);
    });
    var askedForVotes = new AtomicInteger();
    cluster.dropMessages(message -> {
      boolean fromBehind = message.from().id() == behindPeer.id();
      if (fromBehind && message.to().id() == blank.id()) {
        askedForVotes.incrementAndGet();
        return false;
      }
      boolean fromBlank = message.from().id() == blank.id();
      return fromBehind
          || (fromBlank
              ? message instanceof GroupMessage.OfRaft
              : message.to().id() == behindPeer.id());
    });
    until(() -> {
      cluster.sendCommand(List.of(new PeerChange(Kind.REMOVE, blank.id(), blank.store())));
      return cluster.store(5).regionCount() == 0;
    });
    int before = askedForVotes.get();
    until(() -> askedForVotes.get() > before + 1);
    assertThat(cluster.store(behind).regionCount()).isEqualTo(1);
    cluster.dropMessages(_ -> false);
    put("a", "2");
    until(() -> holds(behind, "a", "2", true));
  }

  /// The store also has the tombstone of an earlier peer, whose remains a restart clears.
  @Test
  void anUninitializedPeerKeepsItsTermAcrossARestart() throws IOException {
    growToThree(cluster);
    int victim = leader() == 3 ? 2 : 3;
    long region = cluster.region().orElseThrow().id();
    var old = cluster.peerOn(victim);
    until(() -> {
      cluster.sendCommand(List.of(new PeerChange(Kind.REMOVE, old.id(), old.store())));
      return cluster.region().orElseThrow().peer(old.id()) == null;
    });
    until(() -> cluster.raftLog(victim).groups().isEmpty());
    long id = cluster.newId();
    // The peer receives messages but cannot respond, so it gets no snapshot.
    cluster.dropMessages(message -> message.from().id() == id);
    until(() -> {
      cluster.sendCommand(List.of(new PeerChange(Kind.ADD_LEARNER, id, old.store())));
      return cluster.raftLog(victim).groups().contains(region);
    });
    cluster.dropMessages(message -> message.from().id() == id || message.to().id() == id);
    cluster.stop(victim);
    cluster.start(victim);
    assertThat(cluster.raftLog(victim).hardState(region).term()).isPositive();
    cluster.dropMessages(_ -> false);
    put("a", "1");
    until(() -> holds(victim, "a", "1", true));
  }

  /// The other peer has the conf change in its log but does not know that it committed, so it needs
  /// the removed peer's vote.
  @Test
  void aLeaderThatAppliedItsOwnRemovalHelpsTheOthersEvenAfterACrash() throws IOException {
    addVoter(cluster, 2);
    put("a", "1");
    int staying = leader();
    int leaving = staying == 1 ? 2 : 1;
    var peer = cluster.peerOn(leaving);
    long region = cluster.region().orElseThrow().id();
    long end = cluster.raftLog(staying).lastIndex(region);
    cluster.dropMessages(message ->
        message instanceof GroupMessage.OfRaft raft
            && (message.from().id() == peer.id()
                ? !elects(raft.message(), end)
                : raft.message() instanceof Message.VoteRequest));
    cluster.sendCommand(List.of(new PeerChange(Kind.REMOVE, peer.id(), peer.store())));
    until(() -> !hasPeer(leaving, region, peer));
    assertThat(hasPeer(staying, region, peer)).isTrue();
    cluster.kill(leaving);
    cluster.start(leaving);
    until(() -> !hasPeer(leaving, region, peer));
    cluster.dropMessages(_ -> false);
    until(() -> !hasPeer(staying, region, peer));
    put("a", "2");
    until(() -> cluster.store(leaving).regionCount() == 0);
  }

  /// Whether a message helps to elect a leader or to commit, without revealing a commit index
  /// beyond `end`.
  private static boolean elects(Message message, long end) {
    return switch (message) {
      case Message.VoteRequest _ -> true;
      case Message.Append append -> append.commit() <= end;
      case Message.Heartbeat heartbeat -> heartbeat.commit() <= end;
      default -> false;
    };
  }

  private boolean hasPeer(int number, long region, Peer peer) {
    return LocalStateStorage.peer(cluster.engine(number), region)
        .map(state -> state.region().peer(peer.id()) != null)
        .orElse(false);
  }

  @Test
  void aStoreThatWasWipedComesBackAsANewOne() throws IOException {
    growToThree(cluster);
    for (int i = 0; i < 100; i++) {
      put("k" + i, "v" + i);
    }
    int leader = leader();
    int victim = leader == 3 ? 2 : 3;
    var lost = cluster.peerOn(victim);
    cluster.stop(victim);
    cluster.wipe(victim);
    addVoter(cluster, victim);
    until(() -> {
      cluster.sendCommand(List.of(new PeerChange(Kind.REMOVE, lost.id(), lost.store())));
      return cluster.region().orElseThrow().peer(lost.id()) == null;
    });
    assertThat(cluster.get(victim, "k99", true)).contains("v99");
  }
}
