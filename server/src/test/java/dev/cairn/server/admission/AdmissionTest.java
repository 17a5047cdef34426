package dev.cairn.server.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.engine.replicated.RegionError;
import org.junit.jupiter.api.Test;

final class AdmissionTest {
  private final HandClock clock = new HandClock();

  private Admission admission(long bytesMax) {
    return new Admission("requests", bytesMax, clock);
  }

  private static RegionError.ServerBusy busy(Admission admission) {
    return (RegionError.ServerBusy) admission.busy();
  }

  @Test
  void nothingMoreIsLetInAboveTheBoundUntilSomethingLeaves() {
    var admission = admission(30_000);
    assertThat(admission.tryEnter(8_000)).isTrue();
    assertThat(admission.loadPercent()).isEqualTo(81);
    assertThat(admission.tryEnter(2_000)).isFalse();
    assertThat(admission.tryEnter(1_500)).isTrue();
    admission.leave(8_000);
    assertThat(admission.tryEnter(7_000)).isTrue();
    admission.leave(7_000);
    admission.leave(1_500);
    assertThat(admission.inFlightBytes()).isZero();
  }

  @Test
  void aWriteCountsAsOftenAsItIsInMemory() {
    var admission = admission(1 << 20);
    assertThat(admission.tryEnter(1_000)).isTrue();
    assertThat(admission.inFlightBytes())
        .isEqualTo(1_000L * Admission.WRITE_COPIES + Admission.OVERHEAD_BYTES);
  }

  @Test
  void whatIsLargerThanTheBoundIsLetInAlone() {
    var admission = admission(10_000);
    assertThat(admission.tryEnter(20_000)).isTrue();
    assertThat(admission.tryEnter(1)).isFalse();
    assertThat(admission.loadPercent()).isEqualTo(100);
  }

  @Test
  void theRefusalNamesWhatTakesTheMemoryAndWhenToComeBack() {
    var busy = busy(admission(10));
    assertThat(busy.reason()).startsWith("requests").contains("10 bytes");
    assertThat(busy.backoffMillis()).isPositive();
    assertThat(busy.estimatedWaitMillis()).isZero();
  }

  @Test
  void theEstimateComesFromHowFastRequestsWereWorkedOff() {
    var admission = admission(1_000_000);
    assertThat(admission.tryTake(900_000)).isTrue();
    clock.passMillis(100);
    for (int i = 0; i < 10; i++) {
      assertThat(admission.tryTake(10_000)).isTrue();
      admission.give(10_000);
    }
    // 100,000 bytes completed in 100 ms, and 900,000 are in flight.
    assertThat(busy(admission).estimatedWaitMillis()).isEqualTo(900);
    assertThat(busy(admission).backoffMillis()).isEqualTo(900);
    admission.give(900_000);
    clock.passMillis(100);
    assertThat(busy(admission).estimatedWaitMillis()).isZero();
  }

  @Test
  void aReadHoldsWhatItFoundUntilItIsClosed() {
    var admission = admission(1 << 20);
    var hold = admission.hold();
    for (int i = 0; i < 1_000; i++) {
      assertThat(hold.tryAdd(100)).isTrue();
    }
    assertThat(admission.inFlightBytes()).isBetween(100_000L, 100_000L + (64 << 10));
    assertThat(hold.tryAdd(2 << 20)).isFalse();
    assertThat(admission.inFlightBytes()).isLessThan(200_000);
    hold.close();
    hold.close();
    assertThat(admission.inFlightBytes()).isZero();
  }

  @Test
  void aSmallReadTakesNoMoreThanItNeeds() {
    var admission = admission(1 << 20);
    var hold = admission.hold();
    assertThat(hold.tryAdd(100)).isTrue();
    assertThat(admission.inFlightBytes()).isEqualTo(100);
    hold.close();
  }
}
