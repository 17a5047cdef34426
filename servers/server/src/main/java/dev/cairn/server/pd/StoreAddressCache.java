package dev.cairn.server.pd;

import dev.cairn.rpc.placement.PdClient;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import kvproto.metapb.Store;

/// Caches the client addresses of the cluster's stores. Thread-safe.
public final class StoreAddressCache {
  private final PdClient pd;
  private final AtomicBoolean refreshing = new AtomicBoolean();
  private volatile Set<String> known = Set.of();

  public StoreAddressCache(PdClient pd) {
    this.pd = pd;
  }

  /// Reloads the addresses from PD in the background, unless a reload is in progress.
  public void refresh() {
    if (!refreshing.compareAndSet(false, true)) {
      return;
    }
    var _ =
        pd.stores(false)
            .whenComplete((stores, _) -> {
              if (stores != null) {
                known =
                    stores.stream().map(Store::getAddress).collect(Collectors.toUnmodifiableSet());
              }
              refreshing.set(false);
            });
  }

  /// Whether `address` (`host:port`) belongs to a store of this cluster. A miss starts a reload, so
  /// that a new store is found next time.
  public boolean contains(String address) {
    boolean found = known.contains(address);
    if (!found) {
      refresh();
    }
    return found;
  }
}
