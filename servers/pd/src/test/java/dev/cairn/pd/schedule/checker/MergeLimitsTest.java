package dev.cairn.pd.schedule.checker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.config.ByteSize;
import dev.cairn.base.config.ConfigRecords;
import dev.cairn.pd.config.ScheduleConfig;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class MergeLimitsTest {
  private static long maxKeys(String size, long keys) {
    var config =
        ConfigRecords.copy(
            ScheduleConfig.DEFAULT,
            Map.of("maxMergeRegionSize", ByteSize.parse(size), "maxMergeRegionKeys", keys));
    return MergeLimits.of(config).maxKeys();
  }

  @Test
  void theKeyLimitIsDerivedFromTheSizeUnlessConfigured() {
    assertThat(maxKeys("192KiB", 0)).isEqualTo(1_875);
    assertThat(maxKeys("54MiB", 0)).isEqualTo(540_000);
    assertThat(maxKeys("54MiB", 7)).isEqualTo(7);
    assertThat(maxKeys("0B", 0)).isZero();
  }
}
