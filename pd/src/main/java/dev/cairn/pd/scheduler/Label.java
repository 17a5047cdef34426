package dev.cairn.pd.scheduler;

import dev.cairn.pd.cluster.Store;
import dev.cairn.pd.operator.Operator;
import org.jspecify.annotations.Nullable;

/// Evicts the leaders from stores that have a `reject-leader` label.
final class Label implements Search {
  private final Eviction eviction = new Eviction("label-reject-leader");

  @Override
  public @Nullable Operator next(ClusterView view) {
    var rejecting = view.stores().stream().filter(view::rejectsLeaders).map(Store::id).toList();
    return eviction.from(rejecting, view);
  }
}
