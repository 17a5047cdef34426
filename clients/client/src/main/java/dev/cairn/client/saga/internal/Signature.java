package dev.cairn.client.saga.internal;

import java.util.List;

/// What identifies a definition in a stored run.
///
/// @param steps the names of the steps, in order
public record Signature(boolean isTcc, String name, List<String> steps) {
  /// Copies the steps.
  public Signature {
    steps = List.copyOf(steps);
  }

  @Override
  public String toString() {
    return (isTcc ? "TCC transaction '" : "saga '") + name + "' " + steps;
  }
}
