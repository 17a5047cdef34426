package dev.cairn.sim.node;

import java.util.List;

/// A violated invariant, which fails the run.
///
/// @param invariant the invariant's name
/// @param description what was observed
/// @param evidence lines for the report, such as conflicting operations or a stack trace
/// @param operations the numbers of the conflicting register operations, if any
public record Violation(
    String invariant, String description, List<String> evidence, List<Integer> operations) {
  public Violation {
    evidence = List.copyOf(evidence);
    operations = List.copyOf(operations);
  }

  /// A violation that involves no register operations.
  public Violation(String invariant, String description, List<String> evidence) {
    this(invariant, description, evidence, List.of());
  }
}
