package dev.cairn.multiraft.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.testing.ManualLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ProposalPacerTest {
  private final ManualLoop loop = new ManualLoop();
  private final List<String> retried = new ArrayList<>();
  private final Runnable first = retry("first");
  private final Runnable second = retry("second");
  private long affordableMillis;

  private Runnable retry(String group) {
    return () -> retried.add(group);
  }

  private ProposalPacer pacer(long delayMicros, long pauseMillisMax) {
    var policy =
        new PacingPolicy.Adaptive(
            Duration.ofMillis(pauseMillisMax), () -> affordableMillis * 1_000_000);
    return new ProposalPacer(loop, policy, () -> delayMicros * 1000);
  }

  @Test
  void theEndOfAPauseIsAnnouncedAlthoughNoGroupWaits() {
    var pacer = pacer(200, 10);
    pacer.onResume(() -> retried.add("paused: " + pacer.isPaused()));
    assertThat(pacer.tryPass(8, first)).isTrue();
    pacer.endRound();
    assertThat(pacer.isPaused()).isTrue();
    loop.runTimer();
    assertThat(retried).containsExactly("paused: false");
  }

  @Test
  void groupsThatArriveDuringAPauseAreEachRetriedOnceWhenItEnds() {
    var pacer = pacer(200, 10);
    assertThat(pacer.tryPass(8, first)).isTrue();
    assertThat(pacer.tryPass(2, second)).isTrue();
    pacer.endRound();

    assertThat(pacer.tryPass(5, first)).isFalse();
    assertThat(pacer.tryPass(6, first)).isFalse();
    assertThat(pacer.tryPass(5, second)).isFalse();
    pacer.endRound();
    assertThat(retried).isEmpty();

    assertThat(loop.runTimer()).isEqualTo(Duration.ofMillis(2));
    assertThat(retried).containsExactly("first", "second");
    pacer.endRound();
    assertThat(pacer.tryPass(6, first)).isTrue();
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({"a free core, 500, 40, 10", "one writer, 1, 2000, 10", "turned off, 500, 2000, 0"})
  void thereIsNoPause(String reason, int writes, long delayMicros, long pauseMillisMax) {
    affordableMillis = 50;
    var pacer = pacer(delayMicros, pauseMillisMax);
    for (int round = 0; round < 20; round++) {
      assertThat(pacer.tryPass(writes, first)).as(reason).isTrue();
      pacer.endRound();
    }
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "idle cores, 500, 2000, 0, 10",
    "busy cores, 500, 200, 30, 30",
    "busy cores but few writers, 12, 200, 30, 12",
    "few writes because the store is slow, 8, 600, 30, 24",
    "the limit, 500, 200, 80, 50"
  })
  void aPauseIsLongOnlyWhileManyWritersKeepTheCoresBusy(
      String reason, int writes, long delayMicros, long affordable, long pauseMillis) {
    affordableMillis = affordable;
    var pacer = pacer(delayMicros, 50);
    pacer.tryPass(writes, first);
    pacer.endRound();
    assertThat(loop.timerDelay()).as(reason).isEqualTo(Duration.ofMillis(pauseMillis));
  }

  @Test
  void aPauseIsNeverLongerThanItsLimit() {
    var pacer = pacer(2000, 3);
    pacer.tryPass(500, first);
    pacer.endRound();
    assertThat(loop.timerDelay()).isEqualTo(Duration.ofMillis(3));
  }
}
