package dev.cairn.sim.check;

import java.util.List;

/// A checker's finding: part of a history that no correct system could have produced.
///
/// @param invariant the name of the violated invariant
/// @param description one sentence on what violates it
/// @param evidence supporting lines for the report
/// @param operations the numbers of the conflicting register operations, if any
public record Anomaly(
    String invariant, String description, List<String> evidence, List<Integer> operations) {
  public Anomaly {
    evidence = List.copyOf(evidence);
    operations = List.copyOf(operations);
  }

  /// An anomaly that involves no register operations.
  public Anomaly(String invariant, String description, List<String> evidence) {
    this(invariant, description, evidence, List.of());
  }
}
