package dev.cairn.pd.schedule.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.pd.cluster.StoreLimitType;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// The rate and order in which a dead store's replicas are rebuilt.
final class DeadStoreRepairTest {
  private static final int REGIONS = 100;

  /// The Regions are on the stores 1, 2 and 3.
  private final MultiRegionCluster cluster =
      new MultiRegionCluster(4, REGIONS, 256)
          .configure(
              Map.of(
                  "region-schedule-limit",
                  "0",
                  "leader-schedule-limit",
                  "0",
                  "max-store-down-time",
                  "30s"))
          .run(Duration.ofSeconds(1));

  private int replicasOnTheNewStore() {
    return cluster.driver().storeTotals(4).peers();
  }

  private void limitAdditions(double perMinute) {
    cluster
        .driver()
        .withCluster(raft ->
            raft.stores()
                .updateTuning(4, tuning -> tuning.withLimit(StoreLimitType.ADD, perMinute)));
  }

  private Optional<String> progress() {
    return cluster.driver().inspect(scheduling -> scheduling.repairs().describe(3));
  }

  @Test
  void withoutAConfiguredLimitOnlyTheSnapshotsSetThePace() {
    cluster.holdSnapshots(true).kill(3).run(Duration.ofSeconds(90));
    assertThat(replicasOnTheNewStore()).isEqualTo(4);

    cluster.holdSnapshots(false).run(Duration.ofSeconds(90));
    assertThat(cluster.driver().storeTotals(3).peers()).isZero();
  }

  @Test
  void aConfiguredLimitHoldsEvenIfItIsTheDefault() {
    limitAdditions(15);
    cluster.kill(3).run(Duration.ofSeconds(90));
    assertThat(replicasOnTheNewStore()).isBetween(14, 17);
  }

  @Test
  void theProgressHasAnEstimateOnlyWhileReplicasAreRebuilt() {
    limitAdditions(15);
    assertThat(progress()).isEmpty();
    cluster.kill(3).run(Duration.ofSeconds(90));
    assertThat(progress().orElseThrow()).matches("1. of its 100 replicas .*about [67] min left");

    cluster.holdSnapshots(true).run(Duration.ofMinutes(6));
    assertThat(progress().orElseThrow()).endsWith("the time left is unknown");
  }

  @Test
  void aDelayedRegionAtMoreRiskGoesBeforeOneThatWasJustChecked() {
    var queue = new RegionRepairQueue();
    queue.delay(7, 2);
    queue.delay(8, 0);
    queue.put(1, 1);
    queue.retryDelayed(1);

    assertThat(Arrays.asList(queue.poll(), queue.poll(), queue.poll()))
        .containsExactly(8L, 1L, null);
  }

  @Test
  void aRepairWaitsForTheRightZoneInsteadOfUsingAnother() {
    long wrong = cluster.addStore();
    cluster
        .label(1, "zone=a")
        .label(2, "zone=b")
        .label(3, "zone=c")
        .label(4, "zone=c")
        .label(wrong, "zone=a")
        .configure(Map.of("location-labels", "zone"));

    cluster.holdSnapshots(true).kill(3).run(Duration.ofSeconds(60));

    assertThat(replicasOnTheNewStore()).isEqualTo(4);
    assertThat(cluster.driver().storeTotals(wrong).peers()).isZero();
  }
}
