package dev.cairn.multiraft.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.testing.ManualClock;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class AffordablePauseTest {
  private static final Duration MAX = Duration.ofMillis(50);

  private final ManualClock clock = new ManualClock();
  private boolean isBusy = true;
  private final AffordablePause pause = new AffordablePause(clock, () -> isBusy, MAX);

  private Duration afterRounds(int rounds, long millisEach) {
    for (int i = 0; i < rounds; i++) {
      clock.advance(Duration.ofMillis(millisEach));
      pause.getAsLong();
    }
    return Duration.ofNanos(pause.getAsLong());
  }

  @Test
  void itGrowsWithTheTimeThatTheCoresAreBusyAndShrinksWhenTheyAreNot() {
    assertThat(afterRounds(100, 1)).isEqualTo(Duration.ofMillis(1));
    assertThat(afterRounds(200, 10)).isEqualTo(MAX);
    isBusy = false;
    assertThat(afterRounds(10, 10)).isBetween(Duration.ofMillis(30), Duration.ofMillis(40));
    assertThat(afterRounds(200, 10)).isLessThan(Duration.ofMillis(1));
  }

  @Test
  void theFirstWritesAfterAQuietTimeDoNotInheritALongPause() {
    assertThat(afterRounds(200, 10)).isEqualTo(MAX);
    isBusy = false;
    assertThat(afterRounds(1, 3_000)).isLessThan(Duration.ofMillis(1));
  }
}
