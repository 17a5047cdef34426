package dev.cairn.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;

/// Assertions on the results of runs.
final class SimulationAssertions {
  private SimulationAssertions() {}

  /// Fails with the report and the command that reproduces the run.
  static void assertNoViolation(SimulationResult result) {
    if (result.violation().isPresent()) {
      var text = new ArrayList<String>(SimulationReport.summary(result));
      text.addAll(SimulationReport.failure(result));
      text.add("reproduce: " + SimulationReport.reproduceCommand(result));
      throw new AssertionError(String.join("\n", text));
    }
  }

  /// Runs consecutive seeds, none of which may fail, until their traces have matched every pattern.
  /// The first seed only saves time, by being known to match them.
  static void assertReached(SimulationSettings first, int seeds, List<String> patterns) {
    var missing = new ArrayList<>(patterns);
    for (int i = 0; i < seeds && !missing.isEmpty(); i++) {
      var result = Simulation.run(first.with(first.seed() + i), null);
      assertNoViolation(result);
      result.majorEvents().forEach(event -> missing.removeIf(event.text()::matches));
    }
    assertThat(missing).as("events that none of %d seeds has", seeds).isEmpty();
  }
}
