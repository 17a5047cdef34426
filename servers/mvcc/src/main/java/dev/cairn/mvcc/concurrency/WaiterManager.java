package dev.cairn.mvcc.concurrency;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Queues transactions that wait for a lock. When it is released, all waiters on the key retry,
/// oldest transaction first.
///
/// A wait that would close a cycle fails with a deadlock. This class detects cycles within the
/// store; a [DeadlockListener] detects those across stores.
///
/// Thread-safe.
public final class WaiterManager {
  /// The longest wait of one request; afterwards the client can check whether the holder is alive.
  public static final Duration WAIT_TIMEOUT_MAX = Duration.ofSeconds(1);

  private final Loop timers;
  private final WaitForGraph graph;
  private final DeadlockListener deadlockListener;
  private final Map<Key, Set<Waiter>> waitersByKey = new TreeMap<>();

  /// Timeouts run on `timers`.
  public WaiterManager(Loop timers, Clock clock, DeadlockListener deadlockListener) {
    this.timers = timers;
    this.graph = new WaitForGraph(clock, WAIT_TIMEOUT_MAX);
    this.deadlockListener = deadlockListener;
  }

  /// An edge of the wait-for graph.
  ///
  /// @param waiter start ts of the waiting transaction
  /// @param holder start ts of the transaction that has locked `key`
  /// @param isFirstLock whether the waiter holds no lock yet, and so cannot be part of a cycle
  /// @param tag the waiting request's `resource_group_tag`, by which TiDB finds its statement
  public record Edge(long waiter, long holder, Key key, boolean isFirstLock, ByteString tag) {
    /// For a waiter that may hold locks.
    public Edge(long waiter, long holder, Key key) {
      this(waiter, holder, key, false, ByteString.EMPTY);
    }

    /// Ignores the tag, which a detector of an older release does not return.
    private boolean isSameWait(Edge other) {
      return waiter == other.waiter && holder == other.holder && key.equals(other.key);
    }
  }

  /// Receives, in order, every wait that could be part of a deadlock, and calls
  /// [WaiterManager#abortDeadlocked] if it finds a cycle. Called under a lock: must not block or
  /// call back synchronously.
  public interface DeadlockListener {
    /// No cross-store detection.
    DeadlockListener NONE =
        new DeadlockListener() {
          @Override
          public void onWaitStart(Edge edge) {}

          @Override
          public void onWaitEnd(Edge edge) {}
        };

    void onWaitStart(Edge edge);

    void onWaitEnd(Edge edge);
  }

  private static final class Waiter {
    private final long startTs;
    private final Key key;
    private final List<Edge> edges;
    private final Runnable onWakeUp;
    private final Consumer<List<Edge>> onAbort;
    private Loop.@Nullable Timer timer;

    Waiter(List<Edge> edges, Runnable onWakeUp, Consumer<List<Edge>> onAbort) {
      this.startTs = edges.getFirst().waiter();
      this.key = edges.getFirst().key();
      this.edges = edges;
      this.onWakeUp = onWakeUp;
      this.onAbort = onAbort;
    }
  }

  /// Registers a wait. Exactly one callback runs, once, and must not block: `onWakeUp` when the
  /// lock is released; `onAbort` with an empty list on timeout, or with the cycle on deadlock.
  ///
  /// @param edges one for each holder of the lock
  public void await(
      List<Edge> edges, Duration timeout, Runnable onWakeUp, Consumer<List<Edge>> onAbort) {
    var waiter = new Waiter(edges, onWakeUp, onAbort);
    List<Edge> cycle;
    synchronized (this) {
      cycle = addToGraph(edges);
      if (cycle.isEmpty()) {
        waitersByKey.computeIfAbsent(waiter.key, _ -> new LinkedHashSet<>()).add(waiter);
        waiter.timer = timers.schedule(timeout, () -> abort(waiter, List.of()));
        for (var edge : edges) {
          if (!edge.isFirstLock()) {
            deadlockListener.onWaitStart(edge);
          }
        }
      }
    }
    if (!cycle.isEmpty()) {
      onAbort.accept(cycle);
    }
  }

  /// Adds all edges, or none if one would close a cycle. Returns that cycle.
  private List<Edge> addToGraph(List<Edge> edges) {
    for (int i = 0; i < edges.size(); i++) {
      var cycle = graph.add(edges.get(i));
      if (!cycle.isEmpty()) {
        edges.subList(0, i).forEach(graph::remove);
        return cycle;
      }
    }
    return List.of();
  }

  private void abort(Waiter waiter, List<Edge> cycle) {
    if (removeWaiter(waiter)) {
      waiter.onAbort.accept(cycle);
    }
  }

  /// Aborts the first wait of a cycle found across stores, if that wait is still active.
  public void abortDeadlocked(List<Edge> cycle) {
    var victim = cycle.getFirst();
    List<Waiter> waiters;
    synchronized (this) {
      waiters =
          waitersByKey.getOrDefault(victim.key(), Set.of()).stream()
              .filter(waiter -> waiter.edges.stream().anyMatch(victim::isSameWait))
              .toList();
    }
    waiters.forEach(waiter -> abort(waiter, cycle));
  }

  /// Wakes the waiters on `keys`, whose locks were released.
  public void wakeUp(List<Key> keys) {
    var woken = new ArrayList<Waiter>();
    synchronized (this) {
      if (waitersByKey.isEmpty()) {
        return;
      }
      for (Key key : keys) {
        woken.addAll(waitersByKey.getOrDefault(key, Set.of()));
      }
      woken.removeIf(waiter -> !removeWaiter(waiter));
    }
    woken.sort((one, other) -> Long.compareUnsigned(one.startTs, other.startTs));
    woken.forEach(waiter -> waiter.onWakeUp.run());
  }

  /// Returns false if the waiter was already removed.
  private synchronized boolean removeWaiter(Waiter waiter) {
    var keyWaiters = waitersByKey.get(waiter.key);
    if (keyWaiters == null || !keyWaiters.remove(waiter)) {
      return false;
    }
    if (keyWaiters.isEmpty()) {
      waitersByKey.remove(waiter.key);
    }
    for (var edge : waiter.edges) {
      graph.remove(edge);
      if (!edge.isFirstLock()) {
        deadlockListener.onWaitEnd(edge);
      }
    }
    if (waiter.timer != null) {
      waiter.timer.cancel();
    }
    return true;
  }

  /// The current waits.
  public synchronized List<Edge> edges() {
    return waitersByKey.values().stream()
        .flatMap(Set::stream)
        .flatMap(waiter -> waiter.edges.stream())
        .toList();
  }
}
