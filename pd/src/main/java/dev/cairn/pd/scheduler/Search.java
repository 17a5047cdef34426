package dev.cairn.pd.scheduler;

import dev.cairn.pd.operator.Operator;
import org.jspecify.annotations.Nullable;

/// The algorithm of one scheduler. Not thread-safe.
interface Search {
  /// The most useful operator, or null if none is needed. The caller starts it before calling
  /// again.
  @Nullable Operator next(ClusterView view);

  /// Whether this scheduler forbids transferring leaders to the store.
  default boolean keepsLeadersFrom(long store) {
    return false;
  }

  /// Whether this scheduler forbids transferring leaders away from the store.
  default boolean keepsLeadersOn(long store) {
    return false;
  }
}
