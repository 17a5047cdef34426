package dev.cairn.pd.schedule.driver;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class LeaderRampTest {
  private final MultiRegionCluster cluster = new MultiRegionCluster(3, 180, 96);

  private int leadersAfter(long seconds) {
    return cluster.run(Duration.ofSeconds(seconds)).driver().storeTotals(1).leaders();
  }

  @Test
  void aRestartedStoreGetsLeadersGraduallyOnceItHasCaughtUp() {
    cluster.process(1, 100, false).run(Duration.ofMinutes(5));
    cluster.report(1, 1, true);
    assertThat(leadersAfter(120)).isZero();

    cluster.process(1, 100, true).process(1, 200, true);
    assertThat(leadersAfter(60)).isZero();
    cluster.process(1, 200, false);
    assertThat(leadersAfter(3)).isBetween(1, 6);
    assertThat(leadersAfter(12)).isBetween(20, 30);
    assertThat(leadersAfter(30)).isGreaterThan(50);
  }
}
