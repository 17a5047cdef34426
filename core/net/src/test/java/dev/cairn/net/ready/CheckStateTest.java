package dev.cairn.net.ready;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.testing.ManualClock;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class CheckStateTest {
  private static final CheckResult LEADERLESS = CheckResult.notReady("1 Region has no leader");

  private final ManualClock clock = new ManualClock(0, 0);
  private final CheckState state =
      new CheckState(
          new NamedCheck("leaders", Subsystem.RAFT, ReadinessLevel.FULL, () -> CheckResult.READY),
          clock);

  private void observe(int seconds, CheckResult finding) {
    for (int i = 0; i < seconds; i++) {
      clock.advance(Duration.ofSeconds(1));
      state.onResult(finding);
    }
  }

  @Test
  void onlyALastingFailureIsLogged() {
    for (int split = 0; split < 10; split++) {
      observe(1, CheckResult.READY);
      observe(2, LEADERLESS);
      assertThat(state.report().isReadyNow()).isFalse();
      assertThat(state.hasWarned()).isFalse();
    }
    observe(4, LEADERLESS);
    assertThat(state.hasWarned()).isTrue();
    observe(1, CheckResult.READY);
    assertThat(state.hasWarned()).isFalse();
  }

  @Test
  void aTimeoutIsLoggedAtOnce() {
    observe(1, CheckResult.READY);
    state.onTimeout();
    assertThat(state.hasWarned()).isTrue();
  }
}
