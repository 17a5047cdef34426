package dev.cairn.sim.run;

import java.util.ArrayList;

/// Asserts that a run had no violation.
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
}
