package dev.cairn.store.split;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.testing.ManualClock;
import dev.cairn.store.config.CoprocessorSettings;
import dev.cairn.store.region.RegionSize;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class SplitBudgetTest {
  private final ManualClock clock = new ManualClock();
  private final SplitBudget budget = new SplitBudget(clock);

  private long allowedOfAThousand(long compressedMib) {
    var size = new RegionSize(compressedMib << 20, 0, 0);
    return IntStream.range(0, 1_000)
        .filter(_ -> budget.allows(CoprocessorSettings.DEFAULT, size))
        .count();
  }

  @Test
  void onlyRegionsThatAreTooLargeOnDiskSplitAllAtOnce() {
    assertThat(allowedOfAThousand(300)).isEqualTo(SplitBudget.BURST);
    assertThat(allowedOfAThousand(400)).isEqualTo(1_000);
    clock.advance(Duration.ofSeconds(10));
    assertThat(allowedOfAThousand(300)).isEqualTo(5);
  }
}
