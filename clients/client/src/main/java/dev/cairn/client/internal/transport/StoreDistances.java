package dev.cairn.client.internal.transport;

import dev.cairn.base.env.Clock;
import dev.cairn.rpc.placement.PdClient;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import kvproto.metapb.Store;
import kvproto.metapb.StoreLabel;

/// The distances of the stores from the client, by their labels. Thread-safe; no method blocks.
final class StoreDistances {
  private static final long REFRESH_INTERVAL_NANOS = 10_000_000_000L;

  private final PdClient pd;
  private final Clock clock;
  private final List<StoreLabel> own;
  private volatile Map<Long, Integer> distances = Map.of();
  private volatile long refreshedNanos;

  /// @param own the client's labels, from the widest to the narrowest
  StoreDistances(PdClient pd, Clock clock, List<StoreLabel> own) {
    this.pd = pd;
    this.clock = clock;
    this.own = List.copyOf(own);
  }

  /// Loads the stores' labels. After a failure, the previous ones stay in use.
  CompletableFuture<List<Store>> refresh() {
    refreshedNanos = clock.monotonicNanos();
    return pd.stores(false)
        .thenApply(stores -> {
          distances =
              stores.stream().collect(Collectors.toUnmodifiableMap(Store::getId, this::distance));
          return stores;
        });
  }

  /// The number of the client's labels from the first one that the store lacks. A rack of the same
  /// name in another zone is thus not near.
  int of(long store) {
    if (clock.monotonicNanos() - refreshedNanos > REFRESH_INTERVAL_NANOS) {
      var unused = refresh();
    }
    return distances.getOrDefault(store, own.size());
  }

  private int distance(Store store) {
    return (int) own.stream().dropWhile(label -> has(store, label)).count();
  }

  private static boolean has(Store store, StoreLabel wanted) {
    return store.getLabelsList().stream()
        .anyMatch(label ->
            label.getKey().equalsIgnoreCase(wanted.getKey())
                && label.getValue().equalsIgnoreCase(wanted.getValue()));
  }
}
