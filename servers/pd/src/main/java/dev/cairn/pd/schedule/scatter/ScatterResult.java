package dev.cairn.pd.schedule.scatter;

import dev.cairn.pd.schedule.operator.Operator;

/// The result of planning the scatter of one Region.
public sealed interface ScatterResult {
  /// The caller must start this operator.
  record OperatorNeeded(Operator operator) implements ScatterResult {}

  /// The Region is already in place or being scattered.
  record Done() implements ScatterResult {}

  /// The Region cannot be scattered now.
  record Refused(String reason) implements ScatterResult {}
}
