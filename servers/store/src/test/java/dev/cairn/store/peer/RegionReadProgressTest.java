package dev.cairn.store.peer;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class RegionReadProgressTest {
  private final RegionReadProgress progress = new RegionReadProgress();

  @Test
  void safeTsIsInitiallyUnknown() {
    assertThat(progress.safeTs(1, 100)).isZero();
  }

  @Test
  void safeTsAdvancesOnceItsIndexIsApplied() {
    progress.update(1, 10, 500, 9);
    assertThat(progress.safeTs(1, 9)).isZero();
    assertThat(progress.safeTs(1, 10)).isEqualTo(500);
  }

  @Test
  void aLaggingReplicaAdvancesThroughEachResolvedTs() {
    progress.update(1, 10, 500, 5);
    progress.update(1, 20, 600, 9);
    assertThat(progress.safeTs(1, 10)).isEqualTo(500);
    progress.update(1, 30, 700, 15);
    assertThat(progress.safeTs(1, 30)).isEqualTo(700);
  }

  @Test
  void safeTsNeverDecreases() {
    progress.update(1, 10, 500, 10);
    progress.update(1, 10, 400, 10);
    assertThat(progress.safeTs(1, 10)).isEqualTo(500);
  }

  @Test
  void safeTsIsUnknownAfterASplitOrMerge() {
    progress.update(1, 10, 500, 10);
    assertThat(progress.safeTs(2, 11)).isZero();
    progress.update(2, 11, 600, 11);
    assertThat(progress.safeTs(2, 11)).isEqualTo(600);
    assertThat(progress.safeTs(1, 11)).isZero();
  }
}
