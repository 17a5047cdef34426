package dev.cairn.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.sim.trace.TraceEvent;
import dev.cairn.sim.workload.SagaCrashPoint;
import dev.cairn.sim.workload.WorkloadKind;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs of the saga workload. [MutantsTest] shows that its checker can fail.
@ExtendWith(QuietLogsExtension.class)
final class SagaSimulationTest {
  private static SimulationSettings settings(long seed) {
    return SimulationSettings.of(seed).with(WorkloadKind.SAGA).withLength(Duration.ofSeconds(10));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void everyRunEndsAllDoneOrAllCompensated(long seed) {
    var result = Simulation.run(settings(seed), null);
    SimulationAssertions.assertNoViolation(result);
    assertThat(result.stats().transactions()).isPositive();
  }

  @Test
  void theSameSeedGivesTheSameRun() {
    var first = Simulation.run(settings(4), null);
    var second = Simulation.run(settings(4), null);
    assertThat(second.hash()).isEqualTo(first.hash());
    assertThat(second.stats()).isEqualTo(first.stats());
  }

  @Tag("full")
  @Test
  void oneLongRunReachesEveryCrashPoint() {
    var result = Simulation.run(settings(1).withLength(Duration.ofMinutes(5)).with(Set.of()), null);
    SimulationAssertions.assertNoViolation(result);
    assertEveryCrashPointIn(events(result));
  }

  @Tag("soak")
  @Test
  void aThousandSeedsReachEveryCrashPointWithoutViolation() {
    var events = new HashSet<String>();
    for (long seed = 1; seed <= 1_000; seed++) {
      var result = Simulation.run(settings(seed), null);
      SimulationAssertions.assertNoViolation(result);
      events.addAll(events(result));
    }
    assertEveryCrashPointIn(events);
  }

  private static Set<String> events(SimulationResult result) {
    return new HashSet<>(result.majorEvents().stream().map(TraceEvent::text).toList());
  }

  private static void assertEveryCrashPointIn(Set<String> events) {
    var labels = SagaCrashPoint.all().stream().map(SagaCrashPoint::label).toList();
    assertThat(labels).hasSize(144).doesNotHaveDuplicates();
    assertThat(labels).filteredOn(label -> !events.contains(label)).as("not reached").isEmpty();
  }
}
