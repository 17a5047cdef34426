package dev.cairn.tools.drill;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class StandstillsTest {
  private final Standstills standstills = new Standstills();

  @Test
  void theLongestTimeBetweenTwoStepsOfOneThingCounts() {
    standstills.wentOn("a", 0, 10);
    standstills.wentOn("b", 0, 15);
    standstills.wentOn("a", 10, 40);
    standstills.wentOn("b", 30, 35);
    assertThat(standstills.longest(41)).isEqualTo(Duration.ofNanos(30));
  }

  @Test
  void whatStandsStillNowCountsToo() {
    standstills.wentOn("a", 0, 10);
    standstills.wentOn("b", 0, 90);
    assertThat(standstills.longest(100)).isEqualTo(Duration.ofNanos(90));
  }

  @Test
  void onlyTheFutureCountsAfterForgetting() {
    standstills.wentOn("a", 0, 10);
    standstills.wentOn("a", 10, 90);
    standstills.forget();
    standstills.wentOn("a", 90, 95);
    assertThat(standstills.longest(96)).isEqualTo(Duration.ofNanos(5));
  }

  @Test
  void onlyWhatWasBegunAfterATimeTellsThatItGoesOnSince() {
    assertThat(standstills.goesOnSince("a", 0)).isFalse();
    standstills.wentOn("a", 10, 50);
    assertThat(standstills.goesOnSince("a", 20)).isFalse();
    standstills.wentOn("a", 50, 60);
    assertThat(standstills.goesOnSince("a", 20)).isTrue();
  }
}
