package dev.cairn.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.env.SystemEnv;
import dev.cairn.sim.fault.CrashDrill;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A store dies in the middle of a change of a Region or a commit. The seed selects the store and
/// the step; `cairn sim --swarm --crash-in` goes through all of them.
@ExtendWith(QuietLogsExtension.class)
@Execution(ExecutionMode.SAME_THREAD) // A swarm has its own threads.
@Tag("full")
final class CrashDrillTest {
  private static final int THREADS = 2;

  @ParameterizedTest
  @EnumSource
  void aCrashLosesNothingWithAFewFixedSeeds(CrashDrill.CrashPoint change) {
    assertClean(change, 40, THREADS);
  }

  @Tag("soak")
  @ParameterizedTest
  @EnumSource
  void aCrashLosesNothingWithSeedsAcrossAllSteps(CrashDrill.CrashPoint change) {
    // Consecutive seeds crash different stores at the same step, so space these out.
    for (long first = 10; first < 3L * CrashDrill.STEPS; first += 151) {
      assertClean(change, first, THREADS);
    }
  }

  /// `-Dsim.seed=N` sets the first seed.
  @Tag("soak")
  @ParameterizedTest
  @EnumSource
  void aCrashLosesNothingWithFreshSeeds(CrashDrill.CrashPoint change) {
    assertClean(
        change, Long.getLong("sim.seed", SystemEnv.create().random().nextLong() >>> 24), 50);
  }

  private static void assertClean(CrashDrill.CrashPoint change, long first, int seeds) {
    var settings = SimulationSettings.of(first).crashingIn(change);
    var limit = new Swarm.Limit(seeds, Long.MAX_VALUE / 2);
    var outcome = new Swarm(SystemEnv.create(), settings, limit, _ -> {}).run(THREADS);
    outcome.failed().ifPresent(SimulationAssertions::assertNoViolation);
    assertThat(outcome.runs()).isEqualTo(seeds);
  }
}
