package dev.cairn.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.env.SystemEnv;
import dev.cairn.sim.workload.WorkloadKind;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs new random seeds. `-Dsim.seed=N` sets the first, and `-Dsim.minutes=M` the duration for
/// each workload.
@ExtendWith(QuietLogsExtension.class)
@Tag("soak")
@Execution(ExecutionMode.SAME_THREAD) // A swarm has its own threads.
final class FreshSeedsTest {
  private static final Logger log = LoggerFactory.getLogger(FreshSeedsTest.class);
  private static final int THREADS = 2;

  @ParameterizedTest
  @EnumSource(names = {"RAW", "BACKUP", "SAGA", "LOCK", "SERIALIZABLE", "ABORT"})
  void freshSeedsHaveNoViolation(WorkloadKind workload) {
    var env = SystemEnv.create();
    long first = Long.getLong("sim.seed", env.random().nextLong() >>> 24);
    long minutes = Long.getLong("sim.minutes", 1);
    var limit = new Swarm.Limit(Long.MAX_VALUE, Duration.ofMinutes(minutes).toNanos());
    var outcome =
        new Swarm(env, SimulationSettings.of(first).with(workload), limit, _ -> {}).run(THREADS);
    log.info(
        "simulated seeds {} to {}, {} h of virtual time",
        first,
        first + outcome.runs() - 1,
        Duration.ofNanos(outcome.virtualNanos()).toHours());
    outcome.failed().ifPresent(SimulationAssertions::assertNoViolation);
    assertThat(outcome.runs()).isPositive();
  }
}
