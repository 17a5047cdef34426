package dev.cairn.server.pd;

import dev.cairn.base.env.Clock;
import dev.cairn.multiraft.transport.AddressBook;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.rpc.placement.StoreLookup;
import java.time.Duration;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import kvproto.metapb.Store;
import org.jspecify.annotations.Nullable;

/// Resolves store addresses through PD and caches the results. A tombstone is cached forever. An
/// address is cached briefly, so that a store that moves is found again. So is an unknown store, so
/// that many messages do not cause many lookups. While PD is unavailable, the last known address is
/// used.
///
/// Thread-safe.
public final class PdAddressBook implements AddressBook {
  private static final Duration CACHE_TTL = Duration.ofSeconds(5);
  private static final int CACHE_SIZE_MAX = 10_000;

  private final PdClient pd;
  private final Clock clock;
  private final BooleanSupplier isPdSilent;
  private final ConcurrentHashMap<Long, CachedAddress> cache = new ConcurrentHashMap<>();

  private record CachedAddress(StoreAddress address, long atNanos) {}

  /// While `isPdSilent`, a known address is returned at once and refreshed in the background.
  public PdAddressBook(PdClient pd, Clock clock, BooleanSupplier isPdSilent) {
    this.isPdSilent = isPdSilent;
    this.pd = pd;
    this.clock = clock;
  }

  @Override
  public void find(long store, Consumer<StoreAddress> found) {
    var cached = cache.get(store);
    if (cached != null && isFresh(cached)) {
      found.accept(cached.address());
    } else if (cached != null
        && cached.address() instanceof StoreAddress.At
        && isPdSilent.getAsBoolean()) {
      putInCache(store, cached.address());
      found.accept(cached.address());
      askPd(store, cached, _ -> {});
    } else {
      askPd(store, cached, found);
    }
  }

  private void askPd(long store, @Nullable CachedAddress cached, Consumer<StoreAddress> found) {
    var _ =
        pd.store(store)
            .handle((lookup, failure) -> {
              var address = lookup == null ? lastKnown(cached, failure) : address(lookup);
              putInCache(store, address);
              found.accept(address);
              return address;
            });
  }

  private boolean isFresh(CachedAddress entry) {
    return entry.address() instanceof StoreAddress.Removed
        || clock.monotonicNanos() - entry.atNanos() < CACHE_TTL.toNanos();
  }

  private void putInCache(long store, StoreAddress address) {
    if (cache.size() < CACHE_SIZE_MAX || cache.containsKey(store)) {
      cache.put(store, new CachedAddress(address, clock.monotonicNanos()));
    }
  }

  private static StoreAddress lastKnown(
      @Nullable CachedAddress previous, @Nullable Throwable failure) {
    return previous != null && previous.address() instanceof StoreAddress.At at
        ? at
        : new StoreAddress.Unknown(
            failure == null ? "no response from PD" : "" + failure.getMessage());
  }

  private static StoreAddress address(StoreLookup lookup) {
    return switch (lookup) {
      case StoreLookup.Found(var store) -> at(store);
      case StoreLookup.Tombstone _ -> new StoreAddress.Removed();
      case StoreLookup.NotFound(var id) -> new StoreAddress.Unregistered(id);
    };
  }

  private static StoreAddress at(Store store) {
    var address = store.getPeerAddress().isEmpty() ? store.getAddress() : store.getPeerAddress();
    return address.isEmpty()
        ? new StoreAddress.Unknown("PD has no address for store " + store.getId())
        : new StoreAddress.At(address);
  }
}
