package dev.cairn.server.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.testing.ManualClock;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.RequestMemory;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class MemoryQuotaTest {
  private final ManualClock clock = new ManualClock();

  private MemoryQuota admission(long bytesMax) {
    return new MemoryQuota("requests", bytesMax, clock);
  }

  private static RegionError.ServerBusy busy(MemoryQuota admission) {
    return (RegionError.ServerBusy) admission.busyError();
  }

  @Test
  void aRejectedRequestCountsAsShedForMemory() {
    var shed = new ShedLoad();
    var quota = new MemoryQuota("requests", 10, clock, shed);

    assertThat(quota.busyError()).isInstanceOf(RegionError.ServerBusy.class);
    assertThat(shed.total(Bottleneck.MEMORY)).isOne();
  }

  @Test
  void requestsAboveTheLimitAreRejectedUntilMemoryIsReleased() {
    var admission = admission(30_000);
    assertThat(admission.tryAcquireWrite(8_000)).isTrue();
    assertThat(admission.loadPercent()).isEqualTo(81);
    assertThat(admission.tryAcquireWrite(2_000)).isFalse();
    assertThat(admission.tryAcquireWrite(1_500)).isTrue();
    admission.releaseWrite(8_000);
    assertThat(admission.tryAcquireWrite(7_000)).isTrue();
    admission.releaseWrite(7_000);
    admission.releaseWrite(1_500);
    assertThat(admission.inFlightBytes()).isZero();
  }

  @Test
  void aWriteIsChargedForEachCopy() {
    var admission = admission(1 << 20);
    assertThat(admission.tryAcquireWrite(1_000)).isTrue();
    assertThat(admission.inFlightBytes())
        .isEqualTo(1_000L * RequestMemory.WRITE_COPIES + MemoryQuota.OVERHEAD_BYTES);
  }

  @Test
  void anOversizedRequestIsAdmittedAlone() {
    var admission = admission(10_000);
    assertThat(admission.tryAcquireWrite(20_000)).isTrue();
    assertThat(admission.tryAcquireWrite(1)).isFalse();
    assertThat(admission.loadPercent()).isEqualTo(100);
  }

  @Test
  void theErrorNamesTheQuotaAndABackoff() {
    var busy = busy(admission(10));
    assertThat(busy.reason()).startsWith("requests").contains("10 bytes");
    assertThat(busy.backoffMillis()).isPositive();
    assertThat(busy.estimatedWaitMillis()).isZero();
  }

  @Test
  void theWaitEstimateFollowsTheCompletionRate() {
    var admission = admission(1_000_000);
    assertThat(admission.tryAcquire(900_000)).isTrue();
    clock.advance(Duration.ofMillis(100));
    for (int i = 0; i < 10; i++) {
      assertThat(admission.tryAcquire(10_000)).isTrue();
      admission.release(10_000);
    }
    // 100,000 bytes completed in 100 ms, and 900,000 are in flight.
    assertThat(busy(admission).estimatedWaitMillis()).isEqualTo(900);
    assertThat(busy(admission).backoffMillis()).isEqualTo(900);
    admission.release(900_000);
    clock.advance(Duration.ofMillis(100));
    assertThat(busy(admission).estimatedWaitMillis()).isZero();
  }
}
