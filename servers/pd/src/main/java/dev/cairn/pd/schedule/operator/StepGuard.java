package dev.cairn.pd.schedule.operator;

import dev.cairn.pd.cluster.RegionInfo;

/// Checks, just before an operator step is sent, whether it is safe.
public interface StepGuard {
  /// Checks `step`, the next step of the operator on `region`. The Region has a leader.
  Verdict check(RegionInfo region, OperatorStep step);

  /// The result of the check.
  sealed interface Verdict {
    /// Send the step.
    record Proceed() implements Verdict {}

    /// Send `step` first.
    record RunFirst(OperatorStep step) implements Verdict {}

    /// Do not send the step yet; check again later.
    record Wait(String reason) implements Verdict {}

    /// Cancel the operator.
    record Cancel(String reason) implements Verdict {}
  }
}
