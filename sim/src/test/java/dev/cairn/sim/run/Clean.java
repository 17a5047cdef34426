package dev.cairn.sim.run;

import java.util.ArrayList;

/// Asserts that a run had no violation.
final class Clean {
  private Clean() {}

  /// Fails with the report and the command that reproduces the run.
  static void check(Result result) {
    if (result.violation().isPresent()) {
      var text = new ArrayList<String>(Report.summary(result));
      text.addAll(Report.failure(result));
      text.add("reproduce: " + Report.again(result));
      throw new AssertionError(String.join("\n", text));
    }
  }
}
