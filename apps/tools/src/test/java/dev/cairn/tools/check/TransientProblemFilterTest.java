package dev.cairn.tools.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.tools.check.Problem.Kind;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TransientProblemFilterTest {
  private static final Problem BEHIND = new Problem(Kind.PEER_BEHIND, 1, 2, "behind");
  private static final Problem ORPHAN = new Problem(Kind.ORPHAN, 3, 1, "left over");
  private static final long SECOND = 1_000_000_000L;

  private final TransientProblemFilter persistence = new TransientProblemFilter();

  @Test
  void aCleanScanIsDecidedImmediately() {
    persistence.recordScan(List.of(), 0);
    assertThat(persistence.isDecided()).isTrue();
  }

  @Test
  void aTransientFindingIsDropped() {
    persistence.recordScan(List.of(BEHIND), 0);
    assertThat(persistence.isDecided()).isFalse();
    persistence.recordScan(List.of(), SECOND);
    assertThat(persistence.isDecided()).isTrue();
    assertThat(persistence.certain()).isEmpty();
    assertThat(persistence.unconfirmed()).isEmpty();
  }

  @Test
  void aPersistentFindingIsConfirmed() {
    for (int i = 0; i <= 4; i++) {
      assertThat(persistence.isDecided()).isEqualTo(i == 0);
      persistence.recordScan(List.of(ORPHAN, BEHIND), i * SECOND);
    }
    assertThat(persistence.isDecided()).isTrue();
    assertThat(persistence.certain()).containsExactly(ORPHAN, BEHIND);
  }

  @Test
  void twoScansAreTooFewHoweverFarApart() {
    persistence.recordScan(List.of(ORPHAN), 0);
    persistence.recordScan(List.of(ORPHAN), 60 * SECOND);
    assertThat(persistence.isDecided()).isFalse();
    assertThat(persistence.unconfirmed()).containsExactly(ORPHAN);
  }

  @Test
  void eachProblemIsTimedSeparately() {
    persistence.recordScan(List.of(ORPHAN), 0);
    persistence.recordScan(List.of(ORPHAN), 2 * SECOND);
    persistence.recordScan(List.of(ORPHAN, BEHIND), 4 * SECOND);
    assertThat(persistence.isDecided()).isFalse();
    assertThat(persistence.certain()).containsExactly(ORPHAN);
    assertThat(persistence.unconfirmed()).containsExactly(BEHIND);
  }

  @Test
  void aRecurringFindingStartsOver() {
    persistence.recordScan(List.of(ORPHAN), 0);
    persistence.recordScan(List.of(), SECOND);
    persistence.recordScan(List.of(ORPHAN), 5 * SECOND);
    persistence.recordScan(List.of(ORPHAN), 6 * SECOND);
    persistence.recordScan(List.of(ORPHAN), 7 * SECOND);
    assertThat(persistence.isDecided()).isFalse();
  }
}
