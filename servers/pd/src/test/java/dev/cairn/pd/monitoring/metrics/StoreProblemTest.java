package dev.cairn.pd.monitoring.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.cluster.StoreInfo.Condition;
import dev.cairn.pd.cluster.StoreLoad;
import dev.cairn.pd.cluster.StoreMeta;
import dev.cairn.pd.cluster.StoreStats;
import dev.cairn.pd.cluster.StoreTuning;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class StoreProblemTest {
  private static final long GIB = 1L << 30;
  private static final StoreMeta META =
      new StoreMeta(
          1,
          "",
          new StoreMeta.Endpoints("", ""),
          new StoreMeta.Build("", "", ""),
          List.of(),
          0,
          StoreMeta.State.UP,
          false,
          0);

  @Test
  void aStoreIsUnhealthyAfterTenMinutesOfSilenceUntilItIsDown() {
    assertThat(problems(Condition.DISCONNECTED, 9, StoreStats.NONE)).isEmpty();
    assertThat(problems(Condition.DISCONNECTED, 11, StoreStats.NONE))
        .containsExactly(StoreProblem.UNHEALTHY);
    assertThat(problems(Condition.DOWN, 31, StoreStats.NONE)).isEmpty();
  }

  @Test
  void onlyAStoreThatIsUpIsSlow() {
    assertThat(problems(Condition.UP, 0, stats(50, 1, 79))).isEmpty();
    assertThat(problems(Condition.UP, 0, stats(50, 1, 80))).containsExactly(StoreProblem.SLOW);
    assertThat(problems(Condition.DISCONNECTED, 1, stats(50, 1, 80))).isEmpty();
  }

  @Test
  void spaceIsLowBeyondTheRatioUnlessAStoreWithFewRegionsHasPlenty() {
    assertThat(problems(Condition.UP, 0, stats(21, 100, 1))).isEmpty();
    assertThat(problems(Condition.UP, 0, stats(19, 100, 1)))
        .containsExactly(StoreProblem.LOW_SPACE);
    assertThat(problems(Condition.UP, 0, stats(19, 99, 1))).isEmpty();
    assertThat(problems(Condition.UP, 0, stats(7, 99, 1))).containsExactly(StoreProblem.LOW_SPACE);
  }

  /// The statistics of a store of 100 GiB.
  private static StoreStats stats(long availableGib, int regions, int slowScore) {
    return new StoreStats(
        100 * GIB,
        availableGib * GIB,
        0,
        regions,
        0,
        new StoreStats.Snapshots(0, 0, 0),
        false,
        slowScore,
        false,
        StoreLoad.UNKNOWN,
        Set.of());
  }

  private static List<StoreProblem> problems(
      Condition condition, int silentMinutes, StoreStats stats) {
    var store =
        new StoreInfo(
            META,
            stats,
            true,
            Duration.ofMinutes(silentMinutes).toMillis(),
            condition,
            StoreTuning.DEFAULT,
            true,
            true,
            0);
    return Stream.of(StoreProblem.values()).filter(problem -> problem.affects(store, 0.8)).toList();
  }
}
