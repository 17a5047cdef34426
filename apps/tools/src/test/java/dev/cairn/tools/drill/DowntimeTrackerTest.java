package dev.cairn.tools.drill;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class DowntimeTrackerTest {
  private final DowntimeTracker standstills = new DowntimeTracker();

  @Test
  void theLongestGapOfAnyActivityCounts() {
    standstills.recordSuccess("a", 0, 10);
    standstills.recordSuccess("b", 0, 15);
    standstills.recordSuccess("a", 10, 40);
    standstills.recordSuccess("b", 30, 35);
    assertThat(standstills.longest(41)).isEqualTo(Duration.ofNanos(30));
  }

  @Test
  void anOngoingOutageCounts() {
    standstills.recordSuccess("a", 0, 10);
    standstills.recordSuccess("b", 0, 90);
    assertThat(standstills.longest(100)).isEqualTo(Duration.ofNanos(90));
  }

  @Test
  void aResetDiscardsEarlierGaps() {
    standstills.recordSuccess("a", 0, 10);
    standstills.recordSuccess("a", 10, 90);
    standstills.reset();
    standstills.recordSuccess("a", 90, 95);
    assertThat(standstills.longest(96)).isEqualTo(Duration.ofNanos(5));
  }

  @Test
  void onlyOperationsStartedAfterATimeShowRecovery() {
    assertThat(standstills.hasSucceededSince("a", 0)).isFalse();
    standstills.recordSuccess("a", 10, 50);
    assertThat(standstills.hasSucceededSince("a", 20)).isFalse();
    standstills.recordSuccess("a", 50, 60);
    assertThat(standstills.hasSucceededSince("a", 20)).isTrue();
  }
}
