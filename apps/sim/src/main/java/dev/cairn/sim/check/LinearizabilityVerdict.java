package dev.cairn.sim.check;

import dev.cairn.sim.history.RegisterOperation;
import java.util.List;

/// The result of a linearizability check.
public sealed interface LinearizabilityVerdict {
  /// Every register is linearizable.
  record Linearizable() implements LinearizabilityVerdict {}

  /// Register `key` is not linearizable.
  ///
  /// @param operations the conflicting operations, shrunk until none can soundly be removed
  record Violated(String key, List<RegisterOperation> operations)
      implements LinearizabilityVerdict {
    public Violated {
      operations = List.copyOf(operations);
    }
  }

  /// The search on register `key` reached its limit of `configurations`.
  record Undecided(String key, int configurations) implements LinearizabilityVerdict {}
}
