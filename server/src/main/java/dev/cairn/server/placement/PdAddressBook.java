package dev.cairn.server.placement;

import dev.cairn.base.env.Clock;
import dev.cairn.multiraft.transport.AddressBook;
import dev.cairn.net.placement.PdClient;
import dev.cairn.net.placement.StoreLookup;
import java.time.Duration;
import java.util.concurrent.ConcurrentHashMap;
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
  private static final Duration FRESH = Duration.ofSeconds(5);
  private static final int KEPT_MAX = 10_000;

  private final PdClient pd;
  private final Clock clock;
  private final ConcurrentHashMap<Long, Known> known = new ConcurrentHashMap<>();

  private record Known(StoreAddress address, long atNanos) {}

  public PdAddressBook(PdClient pd, Clock clock) {
    this.pd = pd;
    this.clock = clock;
  }

  @Override
  public void find(long store, Consumer<StoreAddress> found) {
    var remembered = known.get(store);
    if (remembered != null && isFresh(remembered)) {
      found.accept(remembered.address());
      return;
    }
    var _ =
        pd.store(store)
            .handle((answer, failure) -> {
              var address = answer == null ? lastKnown(remembered, failure) : address(answer);
              remember(store, address);
              found.accept(address);
              return address;
            });
  }

  private boolean isFresh(Known one) {
    return one.address() instanceof StoreAddress.Removed
        || clock.monotonicNanos() - one.atNanos() < FRESH.toNanos();
  }

  private void remember(long store, StoreAddress address) {
    if (known.size() < KEPT_MAX || known.containsKey(store)) {
      known.put(store, new Known(address, clock.monotonicNanos()));
    }
  }

  private static StoreAddress lastKnown(@Nullable Known before, @Nullable Throwable failure) {
    return before != null && before.address() instanceof StoreAddress.At at
        ? at
        : new StoreAddress.Unknown(
            failure == null ? "no response from PD" : "" + failure.getMessage());
  }

  private static StoreAddress address(StoreLookup answer) {
    return switch (answer) {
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
