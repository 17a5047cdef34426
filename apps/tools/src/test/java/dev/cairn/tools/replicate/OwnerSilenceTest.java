package dev.cairn.tools.replicate;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class OwnerSilenceTest {
  private final OwnerSilence silence = new OwnerSilence();

  private boolean isTooLong(long token, long writeTs, int second) {
    return silence.isTooLong(token, writeTs, SECONDS.toNanos(second));
  }

  @Test
  void aCommandHasAMinuteForItsFirstWrite() {
    assertThat(isTooLong(7, 100, 0)).isFalse();
    assertThat(isTooLong(7, 100, 59)).isFalse();
    assertThat(isTooLong(7, 100, 60)).isTrue();
  }

  @Test
  void aCommandThatHasWrittenMayBeSilentForTenSecondsAndTheNextForTwenty() {
    assertThat(isTooLong(7, 100, 0)).isFalse();
    assertThat(isTooLong(7, 101, 15)).isFalse();
    assertThat(isTooLong(7, 101, 24)).isFalse();
    assertThat(isTooLong(7, 101, 25)).isTrue();

    assertThat(isTooLong(8, 102, 30)).isFalse();
    assertThat(isTooLong(8, 103, 70)).isFalse();
    assertThat(isTooLong(8, 103, 89)).isFalse();
    assertThat(isTooLong(8, 103, 90)).isTrue();
  }
}
