package dev.cairn.it.region;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.Ctl;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.load.BatchPutLoad;
import java.time.Duration;
import java.util.List;
import kvproto.pdpb.Region;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Loads many pairs while Regions split and stores are killed and restarted in turn. Every
/// acknowledged pair must then exist exactly once, on all replicas. After most are deleted, the
/// Regions must merge.
///
/// By default 100,000 pairs and four kills; `-Dit.pairs=1000000` loads a million, with ten kills.
@Tag("soak")
final class ManyPairsIT {
  private static final int PAIRS = Integer.getInteger("it.pairs", 100_000);
  private static final int KILLS = PAIRS >= 1_000_000 ? 10 : 4;
  private static final Duration LOAD_TIMEOUT = Duration.ofMinutes(60);
  private static final Duration MERGE_TIMEOUT = Duration.ofMinutes(10);

  /// Generous: exceeding it means that writes are stuck.
  private static final Duration WRITE_STALL_TIMEOUT = Duration.ofMinutes(5);

  private static final int THREADS = 8;

  private static final int REGION_KIB = PAIRS >= 1_000_000 ? 4096 : 512;

  @RegisterExtension
  static final ClusterExtension CLUSTER =
      new ClusterExtension(
          RealCluster.withStores(3)
              .storeSettings(
                  "coprocessor.region-split-size=" + REGION_KIB + "KiB",
                  "raftstore.split-region-check-tick-interval=2s",
                  "raftstore.region-size-refresh-interval=5s",
                  "raftstore.flush-interval=5s")
              // Small enough that a merged Region is not split again.
              .pdSettings(
                  "schedule.max-merge-region-size=" + REGION_KIB * 3 / 8 + "KiB",
                  "schedule.split-merge-interval=10s"));

  @Test
  void acknowledgedPairsSurviveStoreKillsDuringSplits(TestReporter reporter) {
    var cluster = CLUSTER.cluster();
    try (var client = cluster.client();
        var load = new BatchPutLoad(client.raw(), PAIRS, THREADS)) {
      killInTurn(load);
      load.await(LOAD_TIMEOUT);
      reporter.publishEntry("load", load.toString());

      cluster.start();
      RealCluster.awaiting("more than 10 Regions")
          .until(() -> cluster.pdView().regions().size() > 10);
      var regions = cluster.pdView().regions();
      reporter.publishEntry("Regions", Integer.toString(regions.size()));
      assertEachPairExistsOnce(load);

      load.deleteMost();
      int few = (regions.size() - 1) / 10;
      await("at most " + few + " Regions of " + regions.size())
          .atMost(MERGE_TIMEOUT)
          .pollInterval(Duration.ofSeconds(1))
          .until(() -> cluster.pdView().regions().size() <= few);
      cluster.awaitReplicated();
      assertEachPairExistsOnce(load);
    }
  }

  private static void assertEachPairExistsOnce(BatchPutLoad load) {
    // PD may get the heartbeat of one half of a split before the other.
    RealCluster.awaiting("each key in one Region")
        .untilAsserted(() -> assertCoverAllKeysOnce(CLUSTER.cluster().pdView().regions()));
    load.checkAll(THREADS);
    var check = Ctl.checkRegionsWithoutMerges(CLUSTER.cluster());
    assertThat(check.code()).as(check.output()).isZero();
    assertThat(check.output()).contains(", %,d pairs).".formatted(load.expectedPairs()));
  }

  /// Kills the stores in turn, each during its own share of the load and after the previous one has
  /// recovered. The load is held back so that it cannot finish first.
  private static void killInTurn(BatchPutLoad load) {
    var cluster = CLUSTER.cluster();
    load.allow(0);
    load.start();
    for (int kill = 1; kill <= KILLS; kill++) {
      long before = load.progress().of(BatchPutLoad.BATCHES);
      load.allow(PAIRS / KILLS * kill);
      await("writes before kill " + kill)
          .atMost(WRITE_STALL_TIMEOUT)
          .until(() -> load.progress().of(BatchPutLoad.BATCHES) > before);
      var victim = cluster.stores().get(kill % cluster.stores().size());
      victim.process().kill();
      victim.process().start();
      cluster.awaitServing(victim, WRITE_STALL_TIMEOUT);
    }
    load.allow(PAIRS);
  }

  private static void assertCoverAllKeysOnce(List<Region> regions) {
    var end = com.google.protobuf.ByteString.EMPTY;
    for (int i = 0; i < regions.size(); i++) {
      var region = regions.get(i).getRegion();
      assertThat(region.getStartKey()).isEqualTo(end);
      end = region.getEndKey();
      assertThat(end.isEmpty()).isEqualTo(i == regions.size() - 1);
    }
  }
}
