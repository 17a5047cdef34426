package dev.cairn.pd.service.tso;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.testing.ManualClock;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ClockVotesTest {
  private static final long HOUR = 3_600_000;

  private final ManualClock time = new ManualClock();
  private final ManualClock pdClock = new ManualClock();
  private final ClockVotes votes =
      new ClockVotes(pdClock, new TsoClock(pdClock, time.wallMillis()));

  private void advance(Duration duration) {
    time.advance(duration);
    pdClock.advance(duration);
  }

  /// Returns how far the cluster's time is off.
  private long vote(long store, long hoursAhead) {
    long now = time.wallMillis();
    return votes.vote(store, now + hoursAhead * HOUR, 0) - now;
  }

  /// The hours by which PD's clock and those of the stores are ahead.
  @ParameterizedTest
  @CsvSource({
    "0, 1",
    "0, -1",
    "-1, 0",
    "0, 1 0",
    "1, 0 0",
    "0, 0 -1 0",
    "1, 0 1 0",
    "0, 1 0 1 0",
    "1, 1 1 0 0 0"
  })
  void theRightClocksOutvoteTheWrongOnes(int pd, String stores) {
    pdClock.shiftWallClock(Duration.ofHours(pd));
    long error = -1;
    int store = 0;
    for (var hours : stores.split(" ", -1)) {
      advance(Duration.ofSeconds(3));
      error = vote(++store, Long.parseLong(hours));
    }
    assertThat(error).isZero();
  }

  @Test
  void aSingleStoreKeepsItsTimeWhenEitherClockJumpsAndFollowsBoth() {
    long now = time.wallMillis();
    assertThat(votes.vote(1, now + HOUR, now)).isEqualTo(now);
    pdClock.shiftWallClock(Duration.ofHours(1));
    assertThat(votes.vote(1, now, now)).isEqualTo(now);
    assertThat(votes.vote(1, now + HOUR, now)).isEqualTo(now + HOUR);
  }

  @Test
  void silentStoresAndStoresWithoutAnIdLeaveNoVote() {
    vote(1, 1);
    assertThat(vote(2, 1)).isEqualTo(HOUR);
    advance(Duration.ofMinutes(2));
    vote(0, 1);
    assertThat(vote(3, 1)).isZero();
  }

  @Test
  void aNewLeadersTimeIsProvisional() {
    assertThat(votes.isProvisional()).isTrue();
    advance(Duration.ofSeconds(10));
    assertThat(votes.isProvisional()).isFalse();
  }
}
