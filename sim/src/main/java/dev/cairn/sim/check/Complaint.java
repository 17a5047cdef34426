package dev.cairn.sim.check;

import java.util.List;

/// A checker's finding: part of a history that no correct system could have produced.
///
/// @param invariant the name of the violated invariant
/// @param why one sentence on what violates it
/// @param evidence supporting lines for the report
/// @param operations the numbers of the conflicting register operations, if any
public record Complaint(
    String invariant, String why, List<String> evidence, List<Integer> operations) {
  public Complaint {
    evidence = List.copyOf(evidence);
    operations = List.copyOf(operations);
  }

  /// An anomaly that involves no register operations.
  public Complaint(String invariant, String why, List<String> evidence) {
    this(invariant, why, evidence, List.of());
  }
}
