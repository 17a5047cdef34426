package dev.cairn.client.internal.transport;

import dev.cairn.base.env.Clock;
import dev.cairn.client.policy.BreakerState;
import dev.cairn.client.policy.CircuitBreakerPolicy;
import dev.cairn.client.routing.ClientMetrics;
import dev.cairn.client.routing.StoreAvailability;
import dev.cairn.rpc.placement.PdClient;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import kvproto.metapb.Store;
import kvproto.metapb.StoreLabel;
import org.jspecify.annotations.Nullable;

/// The addresses and circuit breakers of the stores that a client has used. Thread-safe; no method
/// blocks.

public final class StoreDirectory implements StoreAvailability, AutoCloseable {
  private final Map<Long, KnownStore> stores = new ConcurrentHashMap<>();
  private final PdClient pd;
  private final Clock clock;
  private final CircuitBreakerPolicy policy;
  private final ClientMetrics metrics;
  private volatile boolean closed;
  private volatile @Nullable StoreDistances distances;

  /// Creates an empty directory.
  public StoreDirectory(
      PdClient pd, Clock clock, CircuitBreakerPolicy policy, ClientMetrics metrics) {
    this.pd = pd;
    this.clock = clock;
    this.policy = policy;
    this.metrics = metrics;
  }

  KnownStore store(long id) {
    var known = stores.get(id);
    if (known != null) {
      return known;
    }
    var added = stores.computeIfAbsent(id, this::add);
    if (closed) {
      // A call that races with the close must leave no gauge.
      remove(id);
    }
    return added;
  }

  private KnownStore add(long id) {
    var store = new KnownStore(id, pd, clock, policy, metrics, () -> remove(id));
    metrics.onStoreAdded(id, store.breaker()::state);
    return store;
  }

  private void remove(long id) {
    stores.computeIfPresent(
        id,
        (key, store) -> {
          metrics.onStoreRemoved(id);
          return null;
        });
  }

  /// The address of a store if it is known, else null.
  public @Nullable String cachedAddress(long id) {
    return store(id).address();
  }

  /// The address of a store, from the cache or from PD.
  public CompletableFuture<String> address(long id) {
    var store = store(id);
    var address = store.address();
    return address != null ? CompletableFuture.completedFuture(address) : store.lookUp();
  }

  /// The states of the circuit breakers, by store id.
  public Map<Long, BreakerState> breakerStates() {
    var states = new TreeMap<Long, BreakerState>();
    stores.forEach((id, store) -> states.put(id, store.breaker().state()));
    return Collections.unmodifiableMap(states);
  }

  @Override
  public boolean isAvailable(long id) {
    var store = stores.get(id);
    return store == null || store.breaker().admits();
  }

  @Override
  public boolean isUnresponsive(long id) {
    var store = stores.get(id);
    return store != null && store.isUnresponsive();
  }

  @Override
  public Duration roundTrip(long id) {
    var store = stores.get(id);
    return store == null ? Duration.ZERO : store.roundTrip();
  }

  /// Sets the client's labels, from the widest to the narrowest. Completes once the stores' labels
  /// are known.
  public CompletableFuture<List<Store>> setClientLabels(List<StoreLabel> labels) {
    var created = new StoreDistances(pd, clock, labels);
    var loaded = created.refresh();
    distances = created;
    return loaded;
  }

  @Override
  public int distance(long id) {
    var current = distances;
    return current == null ? 0 : current.of(id);
  }

  @Override
  public String describe(long id) {
    var store = stores.get(id);
    if (store == null) {
      return "store " + id;
    }
    return store.describe() + (store.breaker().admits() ? "" : " [circuit breaker open]");
  }

  @Override
  public void onWrongAddress(long id) {
    var unused = store(id).lookUp();
  }

  /// Removes the metrics of all stores.
  @Override
  public void close() {
    closed = true;
    stores.keySet().forEach(this::remove);
  }
}
