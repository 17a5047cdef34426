package dev.cairn.multiraft.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class HeartbeatRoundTrackerTest {
  private final HeartbeatRoundTracker rounds = new HeartbeatRoundTracker();

  @Test
  void aConfirmedRoundCountsFromItsStart() {
    rounds.onStarted(1, 100);
    rounds.onStarted(2, 200);
    rounds.onStarted(3, 300);
    assertThat(rounds.onConfirmed(2)).isTrue();
    assertThat(rounds.confirmedNanos()).isEqualTo(200);
    assertThat(rounds.onConfirmed(3)).isTrue();
    assertThat(rounds.confirmedNanos()).isEqualTo(300);
  }

  @Test
  void repeatedAndOlderConfirmationsAreIgnored() {
    rounds.onStarted(1, 100);
    rounds.onStarted(2, 200);
    assertThat(rounds.onConfirmed(2)).isTrue();
    assertThat(rounds.onConfirmed(2)).isFalse();
    assertThat(rounds.onConfirmed(1)).isFalse();
    assertThat(rounds.onConfirmed(0)).isFalse();
    assertThat(rounds.confirmedNanos()).isEqualTo(200);
  }

  @Test
  void aRoundStartsWhenItIsFirstRecorded() {
    rounds.onStarted(1, 100);
    rounds.onStarted(1, 900);
    assertThat(rounds.onConfirmed(1)).isTrue();
    assertThat(rounds.confirmedNanos()).isEqualTo(100);
  }

  @Test
  void onlyTheLastOfSimultaneousRoundsIsTracked() {
    rounds.onStarted(1, 100);
    rounds.onStarted(5, 500);
    assertThat(rounds.onConfirmed(4)).isTrue();
    assertThat(rounds.confirmedNanos()).isEqualTo(100);
    assertThat(rounds.onConfirmed(5)).isTrue();
    assertThat(rounds.confirmedNanos()).isEqualTo(500);
  }

  @Test
  void aDroppedRoundIsNotConfirmed() {
    for (int number = 1; number <= 1000; number++) {
      rounds.onStarted(number, number * 10L);
    }
    assertThat(rounds.onConfirmed(1)).isFalse();
    assertThat(rounds.onConfirmed(1000)).isTrue();
    assertThat(rounds.confirmedNanos()).isEqualTo(10_000);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void aLeaseNeverCountsFromLaterThanItsRoundWasSent(long seed) {
    var random = new Random(seed);
    var began = new ArrayList<Long>();
    began.add(0L);
    long now = 0;
    for (int step = 0; step < 20_000; step++) {
      now += random.nextInt(10);
      if (random.nextInt(3) > 0) {
        for (int together = random.nextInt(3); together >= 0; together--) {
          began.add(now);
        }
        rounds.onStarted(began.size() - 1, now);
      } else {
        int answered = Math.max(0, began.size() - 1 - random.nextInt(200));
        if (rounds.onConfirmed(answered)) {
          assertThat(rounds.confirmedNanos()).isLessThanOrEqualTo(began.get(answered));
        }
      }
    }
  }
}
