package dev.cairn.pd.schedule.scheduler;

import java.util.List;
import java.util.TreeSet;

/// The configuration of a scheduler that applies to a list of stores.
///
/// @param stores Ids of the stores to which the scheduler applies.
/// @param batch Maximum number of operators per scheduling run, 1 to 100.
public record StoreListConfig(List<String> stores, int batch) implements SchedulerConfig {
  /// No stores.
  static final StoreListConfig NONE = new StoreListConfig(/* stores= */ List.of(), /* batch= */ 3);

  public StoreListConfig {
    stores = List.copyOf(stores);
    var _ = new BatchSchedulerConfig(batch);
    var _ = ids(stores);
  }

  /// The store ids.
  List<Long> ids() {
    return ids(stores);
  }

  /// Parses store ids.
  static List<Long> ids(List<String> stores) {
    for (String store : stores) {
      if (!store.matches("[1-9][0-9]{0,17}")) {
        throw new IllegalArgumentException("'" + store + "' is not a valid store id");
      }
    }
    return stores.stream().map(Long::valueOf).toList();
  }

  /// The value of the `stores` option with `store` added or removed.
  String with(long store, boolean included) {
    var all = new TreeSet<>(ids());
    if (included) {
      all.add(store);
    } else {
      all.remove(store);
    }
    return String.join(",", all.stream().map(String::valueOf).toList());
  }
}
