package dev.cairn.base.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.admission.AdmissionQueue.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class AdmissionQueueTest {
  private final SimulatedLoad load = new SimulatedLoad();
  private final AdmissionQueue queue = load.queue;

  @Test
  void aBurstKeepsTheServerBusyWithCallsThatFinishInTime() {
    load.run(1_000, 2);
    assertThat(load.run(6_000, 10)).isGreaterThan(1_900);
    assertThat(load.late).isZero();
    load.run(1_000, 1);
    assertThat(load.run(1_000, 2)).isEqualTo(1_000);
    assertThat(load.refused).isZero();
  }

  @Test
  void theExcessOfALargeBurstIsRefusedOnArrival() {
    load.capacity = 25_000;
    load.run(75_000, 1);
    assertThat(load.run(75_000, 3)).isGreaterThan(24_000);
    assertThat(queue.waiting()).isLessThan(12_000);
    assertThat(load.late).isZero();
  }

  @Test
  void manyCallsAtOnceSucceedIfTheirShortDeadlineAllowsIt() {
    load.capacity = 25_000;
    for (int i = 0; i < 10_000; i++) {
      load.call(queue, 1, () -> {});
    }
    assertThat(load.run(0, 1)).isEqualTo(10_000);
  }

  @Test
  void afterABurstWithLongDeadlinesNewCallsDoNotWaitForTheBacklog() {
    load.deadline = Duration.ofSeconds(20);
    load.run(6_000, 5);
    load.run(1_000, 1);
    var done = new AtomicInteger();
    load.call(queue, 1, done::incrementAndGet);
    load.loop.advance(Duration.ofMillis(200));
    assertThat(done).hasValue(1);
    assertThat(queue.waiting()).isGreaterThan(10_000);
  }

  @Test
  void aFixedNumberOfCallersTakeTurnsAndNoneIsRefusedIfItsDeadlineAllowsTheWait() {
    load.deadline = Duration.ofSeconds(10);
    load.addCallers(queue, 1, 8_000);
    assertThat(load.run(0, 25)).isGreaterThan(1_900);
    assertThat(load.refused).isZero();
    assertThat(Duration.ofNanos(load.slowestNanos)).isLessThan(Duration.ofSeconds(6));
  }

  @Test
  void callersOfLargeWorkTakeTurnsAlsoIfTheirDeadlinesAreUnknown() {
    load.deadline = Duration.ofMillis(2_500);
    load.capacity = 600;
    load.cost = 33;
    var policy = new AdmissionPolicy(64, 512, Duration.ofMillis(80), 4_096, false);
    load.addCallers(load.newQueue(policy), 1, 256);
    load.run(0, 3);
    assertThat(load.run(0, 10)).isGreaterThan(570);
    assertThat(load.refused).isZero();
    assertThat(Duration.ofNanos(load.slowestNanos)).isLessThan(Duration.ofMillis(600));
  }

  @Test
  void aHundredThousandCallsAtOnceSucceed() {
    load.deadline = Duration.ofSeconds(20);
    load.capacity = 6_000;
    for (int i = 0; i < 100_000; i++) {
      load.call(queue, 1, () -> {});
    }
    load.run(0, 20);
    assertThat(load.good).isEqualTo(100_000);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 60, 200})
  void theLimitGrowsToWhatTheRoundTripNeeds(int millis) {
    load.capacity = 10_000;
    load.deadline = Duration.ofSeconds(5);
    load.roundTrip = Duration.ofMillis(millis);
    load.addCallers(queue, 1, 5_000);
    load.run(0, 5);
    assertThat(load.run(0, 15)).isGreaterThan(8_500);
  }

  @Test
  void latencyThatLessLoadDoesNotReduceIsAccepted() {
    load.addCallers(queue, 1, 200);
    load.run(0, 2);
    load.roundTrip = Duration.ofMillis(200);
    load.run(0, 4);
    assertThat(load.run(0, 5)).isGreaterThan(900);
    assertThat(load.refused).isZero();
  }

  @Test
  void theLimitFollowsAFallingCapacity() {
    load.run(6_000, 3);
    load.capacity = 200;
    load.run(6_000, 3);
    assertThat(load.run(6_000, 5)).isGreaterThan(190);
    assertThat(load.late).isZero();
  }

  @Test
  void separateQueuesTogetherDoNotBuildUpLatency() {
    for (int i = 0; i < 16; i++) {
      load.addCallers(load.newQueue(), 1, 256);
    }
    load.run(0, 15);
    assertThat(load.run(0, 15)).isGreaterThan(1_800);
  }

  @Test
  void aStuckRegionGetsNoMoreWorkAndDoesNotStopOthers() {
    load.addCallers(queue, SimulatedLoad.STUCK_REGION, 2_000);
    load.run(1_000, 1);
    assertThat(load.run(1_000, 5)).isGreaterThan(990);
    assertThat(load.stuck).isEqualTo(256);
    assertThat(load.late).isZero();
  }

  @Test
  void theWaitersOfAStalledRegionContinueWhenItsWorkEnds() {
    var stuck = queue.force(1, 256);
    var order = enqueue(Precedence.NEW, 20_000, new ArrayList<>());
    load.loop.advance(Duration.ofSeconds(1));
    assertThat(order).isEmpty();
    stuck.release(Result.OTHER);
    assertThat(order).hasSize(20_000);
  }

  @Test
  void begunWorkGoesFirstButLeavesAShareToNewWork() {
    var all = queue.force(1, 256);
    var order = enqueue(Precedence.BEGUN, 20, enqueue(Precedence.NEW, 20, new ArrayList<>()));
    all.release(Result.OTHER);
    assertThat(order.subList(0, 16)).filteredOn(Precedence.NEW::equals).hasSize(2);
  }

  @Test
  void forcedWorkDoesNotStarveWaiters() {
    queue.force(1, 1_000);
    var order = enqueue(Precedence.NEW, 10, new ArrayList<>());
    for (int i = 0; i < 64; i++) {
      queue.force(1, 1).release(Result.SERVED);
    }
    assertThat(order).hasSize(2);
  }

  @Test
  void aBriefPermitEndsByItself() {
    queue.force(1, 256).keepBriefly();
    var order = enqueue(Precedence.NEW, 1, new ArrayList<>());
    assertThat(order).isEmpty();
    load.loop.advance(Duration.ofMillis(60));
    assertThat(order).hasSize(1);
    load.loop.advance(Duration.ofMillis(60));
    assertThat(load.loop.hasTimer()).isFalse();
  }

  private List<Precedence> enqueue(Precedence precedence, int count, List<Precedence> admitted) {
    for (int i = 0; i < count; i++) {
      queue.enqueue(
          new Work(1, 1, precedence, Duration.ofSeconds(20)),
          permit -> {
            admitted.add(precedence);
            permit.release(Result.OTHER);
          });
    }
    return admitted;
  }
}
