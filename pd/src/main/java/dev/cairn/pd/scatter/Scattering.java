package dev.cairn.pd.scatter;

import dev.cairn.pd.operator.Operator;

/// The result of planning the scatter of one Region.
public sealed interface Scattering {
  /// The caller must start this operator.
  record Needed(Operator operator) implements Scattering {}

  /// The Region is already in place or being scattered.
  record Done() implements Scattering {}

  /// The Region cannot be scattered now.
  record Refused(String reason) implements Scattering {}
}
