package dev.cairn.testkit.cluster;

import static org.awaitility.Awaitility.await;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.schedule.unsaferecovery.SurvivingPeerReport;
import dev.cairn.pd.schedule.unsaferecovery.UnsafeRecoveryPlan;
import dev.cairn.store.command.ChangePeers.Kind;
import dev.cairn.store.command.ChangePeers.PeerChange;
import dev.cairn.store.pd.LocalRecoveryPlan;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;

/// Setup steps that the cluster tests share.
final class ClusterSetup {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  private ClusterSetup() {}

  static void until(Callable<Boolean> condition) {
    await().atMost(TIMEOUT).pollInterval(POLL_INTERVAL).until(condition);
  }

  /// The result of the first read that is not rejected. A pause can make any read time out.
  static Optional<String> served(Callable<Optional<String>> read) {
    return await()
        .atMost(TIMEOUT)
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(POLL_INTERVAL)
        .ignoreException(ReadRejectedException.class)
        .until(read, _ -> true);
  }

  static void growToThree(StoreCluster cluster) throws IOException {
    addVoter(cluster, 2);
    addVoter(cluster, 3);
  }

  /// Permanently stops the other two of three stores and returns their ids.
  static Set<Long> loseAllBut(StoreCluster cluster, int survivor) {
    var lost = new TreeSet<Long>();
    for (int number = 1; number <= 3; number++) {
      if (number != survivor) {
        lost.add(cluster.idOf(number));
        cluster.stop(number);
      }
    }
    return lost;
  }

  /// Drives unsafe recovery on the one surviving store, as PD would.
  static void runUnsafeRecovery(StoreCluster cluster, int survivor, Set<Long> lost) {
    long store = cluster.idOf(survivor);
    var remains =
        cluster.store(survivor).inspection().peers().stream()
            .map(peer ->
                new SurvivingPeerReport(store, peer.region(), peer.lastTerm(), peer.lastIndex()))
            .toList();
    var lead =
        UnsafeRecoveryPlan.of(lost, remains).survivors().stream()
            .map(one -> one.region().id())
            .toList();
    cluster.sendCommand(survivor, new LocalRecoveryPlan(lost, lead, List.of()));
  }

  /// Adds a peer on that store as a learner, and promotes it once it has caught up.
  static void addVoter(StoreCluster cluster, int number) throws IOException {
    long store = cluster.start(number);
    long peer = cluster.newId();
    until(() -> {
      cluster.sendCommand(List.of(new PeerChange(Kind.ADD_LEARNER, peer, store)));
      return cluster.region().orElseThrow().peer(peer) != null;
    });
    until(cluster::hasNoPendingPeers);
    until(() -> {
      cluster.sendCommand(List.of(new PeerChange(Kind.ADD_VOTER, peer, store)));
      var present = cluster.region().orElseThrow().peer(peer);
      return present != null && present.role() == Peer.Role.VOTER;
    });
  }
}
