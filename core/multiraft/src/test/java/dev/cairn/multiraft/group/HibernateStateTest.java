package dev.cairn.multiraft.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

final class HibernateStateTest {
  private static final Set<Long> OTHERS = Set.of(2L, 3L);

  private final HibernateState slumber = new HibernateState(3);

  @Test
  void hibernationIsDueAfterEnoughIdleTicks() {
    assertThat(slumber.tick()).isFalse();
    assertThat(slumber.tick()).isFalse();
    assertThat(slumber.tick()).isTrue();
    assertThat(slumber.tick()).isTrue();
    slumber.reset();
    assertThat(slumber.tick()).isFalse();
    assertThat(slumber.tick()).isFalse();
    assertThat(slumber.tick()).isTrue();
  }

  @Test
  void theRequestIsRepeatedAfterTheSameNumberOfTicks() {
    for (int i = 0; i < 4; i++) {
      var _ = slumber.tick();
    }
    slumber.startRequest(7, 100);
    assertThat(slumber.tick()).isFalse();
    assertThat(slumber.tick()).isFalse();
    assertThat(slumber.tick()).isTrue();
  }

  @Test
  void hibernationIsNeverDueWhenDisabled() {
    var never = new HibernateState(0);
    for (int i = 0; i < 100; i++) {
      assertThat(never.tick()).isFalse();
    }
  }

  @Test
  void allOtherPeersMustAgreeToTheSameRequest() {
    assertThat(slumber.recordVote(2, 7, 100, OTHERS)).isFalse();
    slumber.startRequest(7, 100);
    assertThat(slumber.recordVote(2, 7, 100, OTHERS)).isFalse();
    assertThat(slumber.recordVote(2, 7, 100, OTHERS)).isFalse();
    assertThat(slumber.recordVote(3, 7, 99, OTHERS)).isFalse();
    assertThat(slumber.recordVote(3, 6, 100, OTHERS)).isFalse();
    assertThat(slumber.recordVote(3, 7, 100, OTHERS)).isTrue();
  }

  @Test
  void activityClearsCollectedAgreements() {
    slumber.startRequest(7, 100);
    assertThat(slumber.recordVote(2, 7, 100, OTHERS)).isFalse();
    slumber.reset();
    assertThat(slumber.recordVote(3, 7, 100, OTHERS)).isFalse();
    slumber.startRequest(7, 100);
    assertThat(slumber.recordVote(3, 7, 100, OTHERS)).isFalse();
    assertThat(slumber.recordVote(2, 7, 100, OTHERS)).isTrue();
  }

  @Test
  void aGroupHibernatesUntilThereIsActivity() {
    slumber.hibernate();
    assertThat(slumber.isHibernated()).isTrue();
    slumber.reset();
    assertThat(slumber.isHibernated()).isFalse();
  }
}
