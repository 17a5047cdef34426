package dev.cairn.tools.drill;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.tools.drill.LeaderTable.Row;
import dev.cairn.tools.drill.LeaderTable.State;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class LeaderTableTest {
  private static final long SECOND = 1_000_000_000L;

  private final LeaderTable table =
      new LeaderTable(Map.of(4L, 1L, 8L, 2L, 12L, 1L), Set.of(4L, 12L));

  @Test
  void regionsOfALostStoreAreTrackedUntilTheyAcceptWrites() {
    assertThat(table.storeLost(1, 0)).extracting(Row::region).containsExactlyInAnyOrder(4L, 12L);
    assertThat(table.isSettled()).isFalse();

    // PD first still reports the dead leader, then the first new one.
    assertThat(table.update(Map.of(4L, 1L, 8L, 2L, 12L, 1L), (_, _) -> false, SECOND)).isEmpty();
    assertThat(table.update(Map.of(4L, 2L, 8L, 2L, 12L, 1L), (_, _) -> false, 2 * SECOND))
        .containsExactly(new Row(4, 1, 2, State.LED, Duration.ofSeconds(2)));
    assertThat(
            table.update(Map.of(4L, 2L, 8L, 2L, 12L, 3L), (region, _) -> region == 4, 3 * SECOND))
        .containsExactly(
            new Row(4, 1, 2, State.WRITTEN, Duration.ofSeconds(3)),
            new Row(12, 1, 3, State.LED, Duration.ofSeconds(3)));
    assertThat(table.isSettled()).isFalse();
    assertThat(table.update(Map.of(4L, 2L, 8L, 2L, 12L, 3L), (_, _) -> true, 4 * SECOND))
        .containsExactly(new Row(12, 1, 3, State.WRITTEN, Duration.ofSeconds(4)));

    assertThat(table.isSettled()).isTrue();
    assertThat(table.longest()).isEqualTo(Duration.ofSeconds(3));
  }

  @Test
  void anUnusedRegionRecoversOnceItHasALeader() {
    assertThat(table.regionLost(8, 0).from()).isEqualTo(2);
    assertThat(table.update(Map.of(4L, 1L, 8L, 1L, 12L, 1L), (_, _) -> false, SECOND))
        .containsExactly(new Row(8, 2, 1, State.LED, Duration.ofSeconds(1)));
    assertThat(table.isSettled()).isTrue();
  }

  @Test
  void rowsAlignWithTheHeader() {
    assertThat(new Row(12, 1, 0, State.NO_LEADER, Duration.ZERO))
        .hasToString("    12          1          -  no leader      0.0");
    assertThat(new Row(12, 1, 3, State.WRITTEN, Duration.ofMillis(2340)).toString())
        .isEqualTo("    12          1          3  written        2.3")
        .hasSameSizeAs(LeaderTable.HEADER);
  }
}
