package dev.cairn.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.sim.fault.FaultKind;
import dev.cairn.sim.workload.WorkloadKind;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A few short runs of the backup workload. [FreshSeedsTest] runs many more.
@ExtendWith(QuietLogsExtension.class)
@Tag("full")
final class BackupSimulationTest {
  private static SimulationSettings settings(long seed) {
    return SimulationSettings.of(seed)
        .with(WorkloadKind.BACKUP)
        .withLength(Duration.ofSeconds(20))
        .with(Set.of(FaultKind.KILL, FaultKind.SPLIT, FaultKind.MERGE, FaultKind.TRANSFER));
  }

  @Test
  void theRestoredStateEqualsTheHistory() {
    theRestoredStateEqualsTheHistoryWithMoreSeeds(1);
  }

  @Tag("soak")
  @ParameterizedTest
  @ValueSource(longs = {2, 3})
  void theRestoredStateEqualsTheHistoryWithMoreSeeds(long seed) {
    var result = Simulation.run(settings(seed), null);
    SimulationAssertions.assertNoViolation(result);
    assertThat(result.stats().transactions()).isPositive();
    assertThat(result.stats().restores()).isGreaterThan(1);
  }

  @Test
  void theLogMeetsEveryKindOfBreak() {
    SimulationAssertions.assertReached(
        SimulationSettings.of(116).with(WorkloadKind.BACKUP),
        60,
        List.of(
            "break IMPORT .* ENDED",
            "break RANGE_DELETION .* ENDED",
            "break RANGE_DESTRUCTION .* ENDED",
            "log backup fails: .*deleted with its history.*"));
  }

  @Test
  @Tag("soak")
  void theSameSeedGivesTheSameRun() {
    var first = Simulation.run(settings(4), null);
    var second = Simulation.run(settings(4), null);
    assertThat(second.hash()).isEqualTo(first.hash());
    assertThat(second.stats()).isEqualTo(first.stats());
  }
}
