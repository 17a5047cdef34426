package dev.cairn.tools.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.tools.check.Problem.Kind;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PersistenceTest {
  private static final Problem BEHIND = new Problem(Kind.PEER_BEHIND, 1, 2, "behind");
  private static final Problem ORPHAN = new Problem(Kind.ORPHAN, 3, 1, "left over");
  private static final long SECOND = 1_000_000_000L;

  private final Persistence persistence = new Persistence();

  @Test
  void nothingFoundIsDecidedAtOnce() {
    persistence.look(List.of(), 0);
    assertThat(persistence.isDecided()).isTrue();
  }

  @Test
  void whatGoesAwayIsNoProblem() {
    persistence.look(List.of(BEHIND), 0);
    assertThat(persistence.isDecided()).isFalse();
    persistence.look(List.of(), SECOND);
    assertThat(persistence.isDecided()).isTrue();
    assertThat(persistence.certain()).isEmpty();
    assertThat(persistence.passing()).isEmpty();
  }

  @Test
  void whatEveryLookFindsForLongEnoughIsCertain() {
    for (int i = 0; i <= 4; i++) {
      assertThat(persistence.isDecided()).isEqualTo(i == 0);
      persistence.look(List.of(ORPHAN, BEHIND), i * SECOND);
    }
    assertThat(persistence.isDecided()).isTrue();
    assertThat(persistence.certain()).containsExactly(ORPHAN, BEHIND);
  }

  @Test
  void twoLooksAreTooFewHoweverFarApart() {
    persistence.look(List.of(ORPHAN), 0);
    persistence.look(List.of(ORPHAN), 60 * SECOND);
    assertThat(persistence.isDecided()).isFalse();
    assertThat(persistence.passing()).containsExactly(ORPHAN);
  }

  @Test
  void anotherProblemBeginsAnew() {
    persistence.look(List.of(ORPHAN), 0);
    persistence.look(List.of(ORPHAN), 2 * SECOND);
    persistence.look(List.of(ORPHAN, BEHIND), 4 * SECOND);
    assertThat(persistence.isDecided()).isFalse();
    assertThat(persistence.certain()).containsExactly(ORPHAN);
    assertThat(persistence.passing()).containsExactly(BEHIND);
  }

  @Test
  void whatComesBackCountsFromThere() {
    persistence.look(List.of(ORPHAN), 0);
    persistence.look(List.of(), SECOND);
    persistence.look(List.of(ORPHAN), 5 * SECOND);
    persistence.look(List.of(ORPHAN), 6 * SECOND);
    persistence.look(List.of(ORPHAN), 7 * SECOND);
    assertThat(persistence.isDecided()).isFalse();
  }
}
