package dev.cairn.it.limits;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.Ctl;
import dev.cairn.it.cluster.LoadThrottle;
import dev.cairn.it.cluster.OfficialClient;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.cluster.TestSize;
import dev.cairn.it.load.OfficialBank;
import dev.cairn.it.load.RecordedLoad;
import dev.cairn.sim.check.LinearizabilityChecker;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Runs raw and transactional workloads on stores with eight threads in every pool, while their
/// Regions split and a store is killed.
@Tag("seeded")
final class ManyThreadsIT {
  private static final List<String> EIGHT_THREADS =
      Stream.of(
              "server.grpc-concurrency",
              "raftstore.store-pool-size",
              "raftstore.apply-pool-size",
              "readpool.max-thread-count",
              "rocksdb.max-background-jobs")
          .map(key -> key + "=8")
          .toList();

  @RegisterExtension
  static final ClusterExtension CLUSTER =
      new ClusterExtension(RealCluster.withStores(3).storeSettings(_ -> EIGHT_THREADS).inProcess());

  private static final int THREADS = 8;
  private static final int ROUNDS = TestSize.of(2, 4);
  private static final int CALLS_PER_ROUND = TestSize.of(250, 500);
  private static final List<String> ACCOUNT_PREFIXES =
      IntStream.range(0, THREADS).mapToObj(i -> "bank/" + i).toList();

  @Test
  void historiesAndReplicasStayCorrect(TestReporter reporter) {
    var cluster = CLUSTER.cluster();
    try (var raw = OfficialClient.connectAtomicWithShortTimeout(cluster.pd().address());
        var txn = OfficialClient.connectTransactional(cluster.pd().address());
        var registers = new RecordedLoad(raw.raw(), Long.getLong("it.seed", 1), THREADS);
        var bank = new OfficialBank(txn, ACCOUNT_PREFIXES)) {
      registers.start();
      bank.start();
      for (int round = 0; round < ROUNDS; round++) {
        awaitProgress(registers, bank);
        split(cluster, txn, round);
      }
      awaitProgress(registers, bank);
      var store = cluster.stores().getFirst();
      store.process().kill();
      awaitProgress(registers, bank);
      store.process().start();
      cluster.awaitServing(store, RealCluster.DEADLINE);
      awaitProgress(registers, bank);
      registers.stop();
      bank.stopAndCheck();
      assertThat(LinearizabilityChecker.findAnomaly(registers.history())).isEmpty();
      reporter.publishEntry("load", registers + "; " + bank);
    }
    cluster.awaitReplicated();
    var check = Ctl.checkRegionsWithoutMerges(cluster);
    assertThat(check.code()).as(check.output()).isZero();
  }

  /// Splits between the keys of both workloads. The transactional client encodes the split keys,
  /// since it could not decode other Region bounds.
  private static void split(RealCluster cluster, OfficialClient txn, int round) {
    int before = cluster.pdView().regions().size();
    var keys =
        Stream.of("bank/", "once/", "shared/")
            .flatMap(prefix -> Stream.of(prefix + round, prefix + (round + ROUNDS)))
            .map(key -> key.getBytes(UTF_8))
            .toList();
    txn.session().splitRegionAndScatter(keys);
    RealCluster.awaiting("new Regions").until(() -> cluster.pdView().regions().size() > before);
  }

  private static void awaitProgress(RecordedLoad registers, OfficialBank bank) {
    long enough = registers.progress().of(RecordedLoad.CALLS) + CALLS_PER_ROUND;
    LoadThrottle.atFullSpeed(() -> {
      bank.awaitProgress();
      registers
          .awaiting("more responses")
          .until(() -> registers.progress().of(RecordedLoad.CALLS) >= enough);
    });
  }
}
