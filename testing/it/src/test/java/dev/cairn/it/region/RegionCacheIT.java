package dev.cairn.it.region;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.Ctl;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.load.PrivateKeysLoad;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import kvproto.pdpb.SplitAndScatterRegionsRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Continuously splits, scatters and merges Regions on four stores, without faults. The unmodified
/// client's Region cache is always stale, yet no call may fail or return a wrong result.
final class RegionCacheIT {
  private static final int USERS = 6;
  private static final int ROUNDS = 5;
  private static final int KEYS_PER_ROUND = 4;

  @RegisterExtension
  static final ClusterExtension CLUSTER =
      new ClusterExtension(
          RealCluster.withStores(4)
              .storeSettings("raftstore.split-region-check-tick-interval=1s")
              .pdSettings(
                  "schedule.max-merge-region-size=64MiB", "schedule.split-merge-interval=2s")
              .inProcess());

  @Test
  void clientsSeeNoErrorsWhileRegionsSplitMoveAndMerge(TestReporter reporter) {
    var cluster = CLUSTER.cluster();
    var random = new SplittableRandom(11);
    int merges = 0;
    try (var client = cluster.client();
        var load = new PrivateKeysLoad(client.raw(), IntStream.range(0, USERS))) {
      for (int round = 0; round < ROUNDS; round++) {
        RealCluster.awaiting("a split").until(() -> splitAndScatter(random));
        // The parts may have merged again before PD responds.
        int parts = Math.max(2, cluster.pdView().regions().size());
        long before = load.progress().of(PrivateKeysLoad.CALLS);
        load.awaiting("Regions merge while clients make progress")
            .until(() ->
                cluster.pdView().regions().size() < parts
                    && load.progress().of(PrivateKeysLoad.CALLS) > before);
        merges += parts - cluster.pdView().regions().size();
      }
      load.stop();
      load.check();
      reporter.publishEntry("load", load + ", merges seen: " + merges);
    }
    var check = Ctl.checkRegionsWithoutMerges(cluster);
    assertThat(check.code()).as(check.output()).isZero();
  }

  /// Returns whether any split has finished.
  private static boolean splitAndScatter(SplittableRandom random) {
    var view = CLUSTER.cluster().pdView();
    var request =
        SplitAndScatterRegionsRequest.newBuilder().setHeader(view.header()).setRetryLimit(4);
    for (int i = 0; i < KEYS_PER_ROUND; i++) {
      var key = PrivateKeysLoad.key(random.nextInt(USERS), random.nextInt(PrivateKeysLoad.COUNT));
      request.addSplitKeys(com.google.protobuf.ByteString.copyFrom(key.toByteArray()));
    }
    var response = view.longDeadlineStub().splitAndScatterRegions(request.build());
    assertThat(response.getHeader().hasError()).as(response.toString()).isFalse();
    return response.getSplitFinishedPercentage() > 0;
  }
}
