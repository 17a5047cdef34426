package dev.cairn.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.sim.trace.TraceEvent;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that a run is deterministic. `SimulatorIT` compares runs in two JVMs.
@ExtendWith(QuietLogsExtension.class)
@Tag("full")
final class DeterminismTest {
  @Test
  void theSameSeedGivesAnIdenticalTrace() {
    otherSeedsAlsoGiveIdenticalTraces(3);
  }

  @ParameterizedTest
  @ValueSource(longs = {42, 1_000_003})
  void otherSeedsAlsoGiveIdenticalTraces(long seed) {
    var first = new ArrayList<String>();
    var second = new ArrayList<String>();
    var one = run(seed, first);
    var other = run(seed, second);
    assertThat(first).hasSizeGreaterThan(1_000);
    assertThat(String.join("\n", second)).isEqualTo(String.join("\n", first));
    assertThat(other.hash()).isEqualTo(one.hash());
    assertThat(other.stats()).isEqualTo(one.stats());
    assertThat(other.history()).isEqualTo(one.history());
  }

  @Test
  void differentSeedsGiveDifferentTraces() {
    assertThat(run(4, new ArrayList<>()).hash()).isNotEqualTo(run(5, new ArrayList<>()).hash());
  }

  private static SimulationResult run(long seed, List<String> lines) {
    return Simulation.run(
        SimulationSettings.of(seed), (TraceEvent event) -> lines.add(event.line()));
  }
}
