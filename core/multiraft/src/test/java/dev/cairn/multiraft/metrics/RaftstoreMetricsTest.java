package dev.cairn.multiraft.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.testing.ManualClock;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class RaftstoreMetricsTest {

  private final ManualClock clock = new ManualClock();
  private final RaftstoreMetrics metrics = new RaftstoreMetrics(clock);

  private void advance(Duration time) {
    clock.advanceMonotonic(time);
  }

  @Test
  void aStalledDiskIsReportedAsSlowRatherThanIdle() {
    assertThat(metrics.takeMeanCommitDuration()).isZero();
    long one = metrics.onProposed();
    long other = metrics.onProposed();
    advance(Duration.ofMillis(700));
    assertThat(metrics.takeMeanCommitDuration()).isEqualTo(Duration.ofMillis(700));
    metrics.onCommitted(one);
    advance(Duration.ofMillis(700));
    assertThat(metrics.takeMeanCommitDuration()).isEqualTo(Duration.ofMillis(1_400));
    metrics.onAbandoned(other);
    assertThat(metrics.takeMeanCommitDuration()).isZero();
  }

  @Test
  void committedProposalsReportTheirMeanDuration() {
    long one = metrics.onProposed();
    advance(Duration.ofMillis(2));
    metrics.onCommitted(one);
    long other = metrics.onProposed();
    advance(Duration.ofMillis(4));
    metrics.onCommitted(other);
    assertThat(metrics.takeMeanCommitDuration()).isEqualTo(Duration.ofMillis(3));
    assertThat(metrics.takeMeanCommitDuration()).isZero();
  }
}
