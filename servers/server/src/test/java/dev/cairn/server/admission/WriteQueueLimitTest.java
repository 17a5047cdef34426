package dev.cairn.server.admission;

import static dev.cairn.server.admission.WriteQueueLimit.REGION_WRITES_MIN;
import static dev.cairn.server.admission.WriteQueueLimit.WRITES_MIN;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.testing.ManualClock;
import dev.cairn.engine.replicated.RegionError;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class WriteQueueLimitTest {
  private static final long REGION = 2;
  private static final int OFFERED = 1_000_000;

  private final ManualClock clock = new ManualClock();
  private final WriteQueueLimit limit = new WriteQueueLimit(clock);

  /// Starts writes until one is rejected, and returns their number.
  private int fill(long region) {
    int admitted = 0;
    for (; admitted < OFFERED && limit.check(region, RequestPriority.NORMAL) == null; admitted++) {
      limit.onStarted(region);
    }
    return admitted;
  }

  private void completeIn100Millis(int writes) {
    for (int i = 0; i < writes; i++) {
      limit.onStarted(REGION);
      limit.onFinished(REGION);
    }
    clock.advance(Duration.ofMillis(100));
  }

  @Test
  void anIdleStoreAdmitsABurstAndThenOneWriteForEachThatFinishes() {
    assertThat(fill(REGION)).isEqualTo(WRITES_MIN);
    limit.onFinished(REGION);
    assertThat(fill(REGION)).isOne();
  }

  @Test
  void aFastStoreAdmitsWhatItCompletesWithinTheWaitLimit() {
    completeIn100Millis(10_000);
    assertThat(fill(REGION)).isEqualTo(20_001);
  }

  @Test
  void idleTimeDoesNotMakeAFastStoreLookSlow() {
    clock.advance(Duration.ofHours(1));
    completeIn100Millis(10_000);
    assertThat(fill(REGION)).isBetween(19_990, 20_010);
  }

  @Test
  void aBurstAfterIdleTimeGetsTheShortestBackoff() {
    completeIn100Millis(10);
    clock.advance(Duration.ofHours(1));
    fill(REGION);

    var busy = (RegionError.ServerBusy) limit.check(REGION, RequestPriority.NORMAL);
    assertThat(busy.backoffMillis()).isEqualTo(WriteQueueLimit.WAIT_MILLIS_MAX);
  }

  @Test
  void aSlowStoreReportsItsWait() {
    completeIn100Millis(400);
    assertThat(fill(REGION)).isEqualTo(WRITES_MIN);
    var busy = (RegionError.ServerBusy) limit.check(REGION, RequestPriority.NORMAL);
    assertThat(busy.estimatedWaitMillis()).isEqualTo(WRITES_MIN / 4);
    assertThat(busy.backoffMillis()).isEqualTo(WRITES_MIN / 4);
  }

  @Test
  void writesThatAreStuckInOneRegionDoNotStopAnother() {
    fill(REGION);
    assertThat(fill(REGION + 4)).isEqualTo(REGION_WRITES_MIN);
    limit.onFinished(REGION + 4);
    assertThat(fill(REGION + 4)).isOne();
  }

  @Test
  void lowerPrioritiesAreRejectedFirst() {
    var rejected = new ArrayList<RequestPriority>();
    for (int i = 0; i < 2 * WRITES_MIN; i++) {
      limit.onStarted(REGION);
      for (var priority : List.of(RequestPriority.values()).reversed()) {
        if (!rejected.contains(priority) && limit.check(REGION, priority) != null) {
          rejected.add(priority);
        }
      }
    }

    assertThat(rejected).containsExactly(RequestPriority.values());
  }
}
