package dev.cairn.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.sim.check.AbortChecker;
import dev.cairn.sim.workload.WorkloadKind;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@ExtendWith(QuietLogsExtension.class)
final class AbortSimulationTest {
  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void abortedTransfersKeepTheTotalAndHaveOneOutcome(long seed) {
    var settings =
        SimulationSettings.of(seed).with(WorkloadKind.ABORT).withLength(Duration.ofSeconds(10));
    var result = Simulation.run(settings, null);
    SimulationAssertions.assertNoViolation(result);
    assertThat(result.stats().transactions()).as("aborts").isPositive();
  }

  @Test
  void theCheckerRejectsACommitOfAnAbortedTransaction() {
    var checker = new AbortChecker();
    checker.onAborterTold(1, 0);
    checker.onOwnerTold(2, 5);
    assertThat(checker.findAnomaly()).isEmpty();

    checker.onOwnerTold(1, 7);
    assertThat(checker.findAnomaly()).isPresent();
  }
}
