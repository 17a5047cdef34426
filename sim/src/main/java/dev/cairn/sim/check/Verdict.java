package dev.cairn.sim.check;

import dev.cairn.sim.history.Operation;
import java.util.List;

/// The result of a linearizability check.
public sealed interface Verdict {
  /// Every register is linearizable.
  record Linearizable() implements Verdict {}

  /// Register `key` is not linearizable.
  ///
  /// @param operations the conflicting operations, shrunk until none can soundly be removed
  record Violated(String key, List<Operation> operations) implements Verdict {
    public Violated {
      operations = List.copyOf(operations);
    }
  }

  /// The search on register `key` reached its limit of `configurations`.
  record Undecided(String key, int configurations) implements Verdict {}
}
