package dev.cairn.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.sim.workload.WorkloadKind;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs of the feed workload. [MutantsTest] shows that its checkers can fail.
@ExtendWith(QuietLogsExtension.class)
@Tag("full")
final class FeedSimulationTest {
  private static SimulationResult run(long seed, int seconds) {
    return Simulation.run(
        SimulationSettings.of(seed).with(WorkloadKind.FEED).withLength(Duration.ofSeconds(seconds)),
        null);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void replayingAFeedEqualsTheHistory(long seed) {
    var result = run(seed, 30);
    SimulationAssertions.assertNoViolation(result);
    assertThat(result.stats().transactions()).isPositive();
  }

  @Test
  void watchesMeetEveryKindOfBreak() {
    SimulationAssertions.assertReached(
        SimulationSettings.of(105).with(WorkloadKind.FEED),
        30,
        List.of(
            "a resumed watch fails: .*",
            "a running watch fails: .*",
            ".* watch fails: .*deleted with its history.*",
            ".* watch fails: .*UnsafeDestroyRange.*",
            ".* watch fails: .*keys were imported.*",
            "a watch receives the import of .*",
            "break .* CANCELLED",
            "break .* TIMED_OUT"));
  }

  @Test
  void theSameSeedGivesTheSameRun() {
    var first = run(4, 10);
    var second = run(4, 10);
    assertThat(second.hash()).isEqualTo(first.hash());
    assertThat(second.stats()).isEqualTo(first.stats());
  }

  @Test
  void aNewWatchDoesNotFailAtAnImportThatItsRegionHasStillQueued() {
    SimulationAssertions.assertNoViolation(run(543, 60));
  }

  @Tag("soak")
  @Test
  void aThousandSeedsHaveNoViolation() {
    for (long seed = 1; seed <= 1_000; seed++) {
      SimulationAssertions.assertNoViolation(run(seed, 60));
    }
  }
}
