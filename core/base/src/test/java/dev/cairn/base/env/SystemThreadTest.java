package dev.cairn.base.env;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class SystemThreadTest {
  @Test
  void userAndSystemTimeAreAddedWhateverTheName() {
    assertThat(SystemThread.parse("77 (a) (b c) S 1 2 3 0 -1 64 9 0 8 0 150 25 3 4 20 0\n"))
        .isEqualTo(new SystemThread("a) (b c", 77, Duration.ofMillis(1_750)));
  }

  @Test
  void theCurrentThreadIsListed() {
    assertThat(SystemThread.ofJvm())
        .extracting(SystemThread::name)
        .contains(Thread.currentThread().getName());
  }
}
