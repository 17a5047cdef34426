package dev.cairn.testkit.architecture.broken.cycles.store.third;

import dev.cairn.testkit.architecture.broken.cycles.store.One;

/// Uses the first.
public interface Three {
  /// Closes the cycle.
  One one();
}
