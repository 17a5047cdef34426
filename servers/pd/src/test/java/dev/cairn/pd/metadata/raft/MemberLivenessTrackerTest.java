package dev.cairn.pd.metadata.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.raft.PeerStatus;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

final class MemberLivenessTrackerTest {
  private static final long LAST = 50;
  private static final RaftTimingConfig TIMING = RaftTimingConfig.DEFAULT;

  private final MemberLivenessTracker tracker = new MemberLivenessTracker(TIMING);

  private MemberHealth tick(boolean active, long match, long committed) {
    var state = PeerStatus.State.REPLICATING;
    tracker.tick(
        List.of(new PeerStatus(2, state, match, match + 1, committed, active, false)), LAST);
    return Objects.requireNonNull(tracker.health().get(2L));
  }

  @Test
  void memberWithoutAResponseInThisTermIsNotAlive() {
    var health = tick(true, 0, 0);
    assertThat(health.alive()).isFalse();
    assertThat(health.isCaughtUp()).isFalse();
  }

  @Test
  void respondingMemberWithLittleLagIsCaughtUp() {
    assertThat(tick(true, 0, 10).isCaughtUp()).isFalse();
    assertThat(tick(true, LAST, LAST).isCaughtUp()).isTrue();
  }

  @Test
  void shortInactivityKeepsAMemberAliveAndStable() {
    for (int i = 1; i < TIMING.stableTicks(); i++) {
      boolean activeFlagCleared = i % TIMING.electionTicks() == 0;
      assertThat(tick(!activeFlagCleared, LAST, LAST).stable()).isFalse();
    }
    assertThat(tick(true, LAST, LAST).stable()).isTrue();
    for (int i = 1; i < TIMING.electionTicks() / 2; i++) {
      assertThat(tick(false, LAST, LAST).alive()).isTrue();
    }
    assertThat(tick(false, LAST, LAST).alive()).isFalse();
    assertThat(tick(true, LAST, LAST).stable()).isFalse();
  }

  @Test
  void aMemberThatRespondsButStoresNothingIsNotStable() {
    for (int i = 0; i < TIMING.stableTicks(); i++) {
      tick(true, LAST, LAST);
    }
    assertThat(tick(true, LAST - 1, LAST - 1).stable()).isTrue();
    for (int i = 0; i < TIMING.diskTimeoutTicks(); i++) {
      tick(true, LAST - 1, LAST - 1);
    }
    var recovered = tick(true, LAST, LAST);
    assertThat(recovered.alive()).isTrue();
    assertThat(recovered.stable()).isFalse();
  }

  @Test
  void healthIsClearedOnLosingLeadership() {
    tick(true, LAST, LAST);
    tracker.reset();
    assertThat(tracker.health()).isEmpty();
    assertThat(tracker.isAlive(2)).isFalse();
  }
}
