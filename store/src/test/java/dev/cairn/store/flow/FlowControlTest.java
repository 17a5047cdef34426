package dev.cairn.store.flow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.replicated.RegionError;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class FlowControlTest {
  private static final int TRIES = 2_000;

  private final FlowControl flow =
      new FlowControl(() -> new FlowLimits(20, 1_000, 2_000), SystemEnv.create().dice());

  private long refused() {
    long refused = 0;
    for (int i = 0; i < TRIES; i++) {
      refused += flow.checkWrite() == null ? 0 : 1;
    }
    return refused;
  }

  @Test
  void anEngineThatKeepsUpRefusesNothing() {
    assertThat(refused()).isZero();
    flow.update(Map.of("level0_files.default", 19L, "pending_compaction_bytes", 999L));
    assertThat(refused()).isZero();
  }

  @Test
  void tooManyL0FilesRejectAllWritesUntilCompacted() {
    flow.update(Map.of("level0_files.lock", 1L, "level0_files.write", 20L));
    assertThat(refused()).isEqualTo(TRIES);
    assertThat(flow.checkWrite())
        .isInstanceOfSatisfying(
            RegionError.ServerBusy.class,
            busy -> {
              assertThat(busy.reason()).contains("20 L0 files");
              assertThat(busy.backoffMillis()).isPositive();
            });
    flow.update(Map.of("level0_files.write", 4L));
    assertThat(refused()).isZero();
  }

  @Test
  void theRejectionRateRisesFromTheSoftToTheHardLimit() {
    flow.update(Map.of("pending_compaction_bytes", 1_500L));
    assertThat(refused()).isBetween(TRIES / 3L, TRIES * 2L / 3);
    flow.update(Map.of("pending_compaction_bytes", 2_000L));
    assertThat(refused()).isEqualTo(TRIES);
    flow.update(Map.of("pending_compaction_bytes", 1L << 50));
    assertThat(refused()).isEqualTo(TRIES);
  }
}
