package dev.cairn.pd.scheduler;

import dev.cairn.pd.cluster.Store;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// Something that stores report of themselves and because of which they had better not lead; with
/// the store that does not, at the moment.
interface Reported extends Pace {
  /// That store, or none.
  List<Long> evicted();

  /// The change of settings that makes it another one, or none: the empty text.
  Map<String, String> evicting(String store);

  /// Whether a store reports it.
  boolean isSeenOn(Store store);

  /// Whether it does so much that its leaderships must go.
  boolean isUnbearableOn(Store store, ClusterView view);

  /// For how long it must do so.
  default Duration confirmation() {
    return Duration.ZERO;
  }

  /// Whether all is well again.
  boolean isOverOn(Store store);

  /// For how long it must have been.
  Duration recovery();
}
