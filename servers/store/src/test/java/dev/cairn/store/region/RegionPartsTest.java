package dev.cairn.store.region;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.config.ConfigRecords;
import dev.cairn.store.config.CoprocessorSettings;
import org.junit.jupiter.api.Test;

final class RegionPartsTest {
  private final CoprocessorSettings limits =
      ConfigRecords.with(
          CoprocessorSettings.DEFAULT,
          "region-split-size=100,region-max-size=150,"
              + "region-split-keys=1000,region-max-keys=1500,batch-split-limit=10");

  private int parts(long bytes, long keys) {
    return new RegionSize(bytes, keys, keys).parts(limits);
  }

  @Test
  void aRegionBelowBothLimitsIsNotSplit() {
    assertThat(parts(0, 0)).isEqualTo(1);
    assertThat(parts(149, 1_499)).isEqualTo(1);
  }

  @Test
  void aRegionAtTheLimitSplitsIntoPartsOfTheTargetSize() {
    assertThat(parts(150, 0)).isEqualTo(2);
    assertThat(parts(450, 0)).isEqualTo(5);
    assertThat(parts(0, 1_500)).isEqualTo(2);
    assertThat(parts(200, 3_000)).as("whichever is more").isEqualTo(3);
  }

  @Test
  void theNumberOfPartsIsCapped() {
    assertThat(parts(1L << 40, 0)).isEqualTo(11);
  }
}
