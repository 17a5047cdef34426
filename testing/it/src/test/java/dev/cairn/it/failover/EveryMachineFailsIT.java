package dev.cairn.it.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.Ctl;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.OfficialClient;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.load.RecordedLoad;
import dev.cairn.it.load.TimestampLoad;
import dev.cairn.sim.check.LinearizabilityChecker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Kills each of three PDs and four stores in turn, isolates the PD leader, removes one store and
/// replaces a dead one. The official client must make progress throughout, with a linearizable
/// history.
@Tag("soak")
final class EveryMachineFailsIT {
  @RegisterExtension
  static final ClusterExtension CLUSTER =
      new ClusterExtension(RealCluster.withStores(4).pds(3).partitionable());

  private static final int THREADS = 8;
  private static final int CALLS_PER_FAULT = 300;

  private final List<String> recoveryTimes = new ArrayList<>();

  @Test
  void clientsMakeProgressAndNothingIsLost(TestReporter reporter) {
    long seed = Long.getLong("it.seed", System.nanoTime());
    var cluster = CLUSTER.cluster();
    try (var client = OfficialClient.connectAtomicWithShortTimeout(cluster.pdAddresses());
        var timestamps = new TimestampLoad(cluster);
        var load = new RecordedLoad(client.raw(), seed, THREADS)) {
      load.start();
      for (var member : cluster.members()) {
        load.awaitMore(RecordedLoad.CALLS, THREADS + 1);
        member.process().kill();
        awaitProgress(member.name() + " is killed", load, timestamps);
        cluster.start();
      }
      var leader = cluster.awaitPdLeader();
      cluster.isolate(leader);
      awaitProgress(leader.name() + ", the PD leader, is isolated", load, timestamps);
      cluster.rejoin();
      cluster.awaitReplicated();

      remove(cluster, cluster.stores().getFirst());
      awaitProgress("a store is removed and purged", load, timestamps);
      replaceByNewMachine(cluster, cluster.stores().getFirst());
      awaitProgress("a dead machine is replaced", load, timestamps);

      load.stop();
      timestamps.check();
      reporter.publishEntry("client recovery times in ms", recoveryTimes.toString());
      reporter.publishEntry("history", load + ", " + timestamps);
      assertThat(LinearizabilityChecker.findAnomaly(load.history()))
          .as("-Dit.seed=%d", seed)
          .isEmpty();
    }
  }

  /// Waits until clients make progress and PD allocates timestamps despite the fault.
  private void awaitProgress(String event, RecordedLoad load, TimestampLoad timestamps) {
    long faultNanos = System.nanoTime();
    load.awaitMore(RecordedLoad.CALLS, CALLS_PER_FAULT);
    timestamps
        .awaiting("a timestamp after " + event)
        .until(() -> timestamps.hasProgressedSince(faultNanos));
    recoveryTimes.add(event + ": " + Duration.ofNanos(System.nanoTime() - faultNanos).toMillis());
  }

  private static void remove(RealCluster cluster, Member store) {
    long id = cluster.storeId(store);
    assertThat(Ctl.run(cluster, "store", "delete", "" + id).code()).isZero();
    RealCluster.awaiting("store " + id + " is empty")
        .until(() -> cluster.pdView().stores().stream().noneMatch(one -> one.getId() == id));
    store.process().kill();
    cluster.forgetStore(store);
    assertThat(Ctl.run(cluster, "store", "remove-tombstone").code()).isZero();
  }

  private static void replaceByNewMachine(RealCluster cluster, Member store) {
    long id = cluster.storeId(store);
    store.process().kill();
    cluster.forgetStore(store);
    assertThat(Ctl.run(cluster, "store", "delete", "" + id, "--force").code()).isZero();
    cluster.addStore("store-new").process().start();
    cluster.awaitReplicated();
  }
}
