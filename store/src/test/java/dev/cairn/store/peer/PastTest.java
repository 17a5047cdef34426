package dev.cairn.store.peer;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class PastTest {
  private final Past past = new Past();

  @Test
  void nothingIsKnownAtFirst() {
    assertThat(past.upTo(1, 100)).isZero();
  }

  @Test
  void aWordOfTheLeadersHoldsOnceSoMuchIsApplied() {
    past.learn(1, 10, 500, 9);
    assertThat(past.upTo(1, 9)).isZero();
    assertThat(past.upTo(1, 10)).isEqualTo(500);
  }

  @Test
  void aReplicaThatIsAlwaysBehindCatchesUpWithEachWordInTurn() {
    past.learn(1, 10, 500, 5);
    past.learn(1, 20, 600, 9);
    assertThat(past.upTo(1, 10)).isEqualTo(500);
    past.learn(1, 30, 700, 15);
    assertThat(past.upTo(1, 30)).isEqualTo(700);
  }

  @Test
  void itNeverGoesBack() {
    past.learn(1, 10, 500, 10);
    past.learn(1, 10, 400, 10);
    assertThat(past.upTo(1, 10)).isEqualTo(500);
  }

  @Test
  void nothingIsKnownOfARegionThatWasDividedOrMerged() {
    past.learn(1, 10, 500, 10);
    assertThat(past.upTo(2, 11)).isZero();
    past.learn(2, 11, 600, 11);
    assertThat(past.upTo(2, 11)).isEqualTo(600);
    assertThat(past.upTo(1, 11)).isZero();
  }
}
