package dev.cairn.store.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.store.config.DiskSettings;
import org.junit.jupiter.api.Test;

final class SlowScoreTest {
  private final SlowScore score = new SlowScore();

  private DiskState sample(int count, long probeMillis, long blockedMillis) {
    var state = DiskState.HEALTHY;
    for (int i = 0; i < count; i++) {
      state = score.sample(probeMillis, blockedMillis, DiskSettings.DEFAULT);
    }
    return state;
  }

  @Test
  void occasionalSpikesAreNotDegradation() {
    assertThat(sample(100, 20, 0).score()).isEqualTo(1);
    for (int i = 0; i < 20; i++) {
      assertThat(sample(8, 600, 0).isDegraded()).isFalse();
      sample(20, 2, 0);
    }
  }

  @Test
  void sustainedLatencyDegradesWithinThreeSecondsAndRecovers() {
    assertThat(sample(20, 200, 0).isDegraded()).isFalse();
    assertThat(sample(10, 200, 0).degradedMillis()).isEqualTo(200);
    assertThat(sample(10, 200, 0).score()).isEqualTo(100);
    assertThat(sample(1, 1, 0)).isEqualTo(new DiskState(100, 200, 0, false));
    assertThat(sample(50, 1, 0)).isEqualTo(new DiskState(1, 1, 0, false));
  }

  @Test
  void aBlockedOperationCountsByItsAge() {
    assertThat(sample(1, 1, 500)).isEqualTo(new DiskState(50, 500, 0, false));
    assertThat(sample(1, 1, 1_000)).isEqualTo(new DiskState(100, 1_000, 1_000, true));
    assertThat(sample(1, 1, 0).isDegraded()).isFalse();
  }

  @Test
  void aDiskThatWasSlowOnlyUnderLoadAttractsNoLeadersForAMinute() {
    assertThat(sample(50, 1, 200).isDegraded()).isTrue();
    assertThat(sample(590, 1, 0).latencyMillis()).isEqualTo(100);
    assertThat(sample(20, 1, 0).latencyMillis()).isEqualTo(1);
  }
}
