package dev.cairn.client.internal.transport;

import dev.cairn.client.routing.LeaderSearch;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Sends requests to stores over one connection each. Concurrent requests share BatchCommands
/// messages. Thread-safe; only [#close] blocks.

public final class StoreTransport implements AutoCloseable {
  private final StoreDirectory stores;
  private final TransportContext context;
  private final LeaderProber prober;
  private final Map<Long, StoreConnection> connections = new ConcurrentHashMap<>();
  private boolean closed;

  /// Creates a transport that connects on first use.
  public StoreTransport(StoreDirectory stores, TransportContext context, LeaderSearch search) {
    this.prober = new LeaderProber(this, search);
    this.stores = stores;
    this.context = context;
  }

  /// Sends a request once, unless the circuit breaker of the store is open. The future always
  /// completes normally, at the latest 20 ms after `timeout`, and usually on an event loop. A
  /// request to a silent store ends earlier if another store can serve it; see [LeaderSearch].
  public <Q, R> CompletableFuture<SendOutcome<R>> send(
      long storeId, MethodDescriptor<Q, R> method, Q request, Duration timeout) {
    var store = stores.store(storeId);
    var connection = connections.get(storeId);
    if (!isCurrent(connection, store)) {
      connection = connect(storeId, store);
    }
    if (connection == null) {
      return notSent("the client is closed");
    }
    long permit = store.breaker().tryAcquire();
    if (permit == StoreBreaker.REFUSED) {
      context.metrics().onBreakerRejection(storeId);
      // A request is routed to such a store only if that is said to lead, so it may be back.
      connection.checkRecovery();
      return notSent("circuit breaker open");
    }
    var pending =
        new PendingRequest<>(
            method, request, permit, timeout.toNanos(), context.clock().monotonicNanos());
    connection.send(pending);
    return pending.result;
  }

  private static <R> CompletableFuture<SendOutcome<R>> notSent(String reason) {
    return CompletableFuture.completedFuture(
        SendOutcome.failed(SendOutcome.Outcome.NOT_SENT, reason));
  }

  private static boolean isCurrent(@Nullable StoreConnection connection, KnownStore store) {
    return connection != null && connection.store().equals(store) && !connection.isClosed();
  }

  /// Returns null after [#close].
  private synchronized @Nullable StoreConnection connect(long storeId, KnownStore store) {
    var existing = connections.get(storeId);
    if (closed || isCurrent(existing, store)) {
      return existing;
    }
    if (existing != null) {
      existing.close();
    }
    connections.values().stream()
        .filter(open -> open.store().isRemoved())
        .forEach(StoreConnection::close);
    connections.values().removeIf(StoreConnection::isClosed);
    var connection = new StoreConnection(store, context, prober);
    connections.put(storeId, connection);
    return connection;
  }

  /// Ends the streams from before a change of certificates, once they have no requests.
  public void leaveDrainedConnections() {
    connections.values().forEach(StoreConnection::leaveDrainedConnection);
  }

  /// Fails the requests in flight and closes the connections.
  @Override
  public void close() {
    List<StoreConnection> open;
    synchronized (this) {
      closed = true;
      open = List.copyOf(connections.values());
      connections.clear();
    }
    open.forEach(StoreConnection::close);
    open.forEach(StoreConnection::awaitClosed);
  }
}
