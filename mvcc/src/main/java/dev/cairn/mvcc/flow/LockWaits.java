package dev.cairn.mvcc.flow;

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
/// store; a [Lookout] detects those across stores.
///
/// Thread-safe.
public final class LockWaits {
  /// The longest wait of one request; afterwards the client can check whether the holder is alive.
  public static final Duration PATIENCE_MAX = Duration.ofSeconds(1);

  private final Loop timers;
  private final WaitGraph graph;
  private final Lookout lookout;
  private final Map<Key, Set<Waiter>> byKey = new TreeMap<>();

  /// Timeouts run on `timers`.
  public LockWaits(Loop timers, Clock clock, Lookout lookout) {
    this.timers = timers;
    this.graph = new WaitGraph(clock, PATIENCE_MAX);
    this.lookout = lookout;
  }

  /// An edge of the wait-for graph.
  ///
  /// @param waiter start ts of the waiting transaction
  /// @param holder start ts of the transaction that has locked `key`
  /// @param isFirst whether the waiter holds no lock yet, and so cannot be part of a cycle
  public record Edge(long waiter, long holder, Key key, boolean isFirst) {
    /// For a waiter that may hold locks.
    public Edge(long waiter, long holder, Key key) {
      this(waiter, holder, key, false);
    }
  }

  /// Receives, in order, every wait that could be part of a deadlock, and calls [LockWaits#refuse]
  /// if it finds a cycle. Called under a lock: must not block or call back synchronously.
  public interface Lookout {
    /// No cross-store detection.
    Lookout NOBODY =
        new Lookout() {
          @Override
          public void begins(Edge edge) {}

          @Override
          public void ends(Edge edge) {}
        };

    void begins(Edge edge);

    void ends(Edge edge);
  }

  private static final class Waiter {
    private final Edge edge;
    private final Runnable again;
    private final Consumer<List<Edge>> giveUp;
    private Loop.@Nullable Timer timer;

    Waiter(Edge edge, Runnable again, Consumer<List<Edge>> giveUp) {
      this.edge = edge;
      this.again = again;
      this.giveUp = giveUp;
    }
  }

  /// Registers a wait. Exactly one callback runs, once, and must not block: `onWakeUp` when the
  /// lock is released; `onAbort` with an empty list on timeout, or with the cycle on deadlock.
  public void await(Edge edge, Duration patience, Runnable again, Consumer<List<Edge>> giveUp) {
    var waiter = new Waiter(edge, again, giveUp);
    List<Edge> circle;
    synchronized (this) {
      circle = graph.add(edge);
      if (circle.isEmpty()) {
        byKey.computeIfAbsent(edge.key(), _ -> new LinkedHashSet<>()).add(waiter);
        waiter.timer = timers.schedule(patience, () -> giveUp(waiter, List.of()));
        if (!edge.isFirst()) {
          lookout.begins(edge);
        }
      }
    }
    if (!circle.isEmpty()) {
      giveUp.accept(circle);
    }
  }

  private void giveUp(Waiter waiter, List<Edge> circle) {
    if (leave(waiter)) {
      waiter.giveUp.accept(circle);
    }
  }

  /// Aborts the first wait of a cycle found across stores, if that wait is still active.
  public void refuse(List<Edge> circle) {
    var refused = circle.getFirst();
    List<Waiter> waiters;
    synchronized (this) {
      waiters =
          byKey.getOrDefault(refused.key(), Set.of()).stream()
              .filter(waiter -> waiter.edge.equals(refused))
              .toList();
    }
    waiters.forEach(waiter -> giveUp(waiter, circle));
  }

  /// Wakes the waiters on `keys`, whose locks were released.
  public void released(List<Key> keys) {
    var woken = new ArrayList<Waiter>();
    synchronized (this) {
      if (byKey.isEmpty()) {
        return;
      }
      for (Key key : keys) {
        woken.addAll(byKey.getOrDefault(key, Set.of()));
      }
      woken.removeIf(waiter -> !leave(waiter));
    }
    woken.sort((one, other) -> Long.compareUnsigned(one.edge.waiter(), other.edge.waiter()));
    woken.forEach(waiter -> waiter.again.run());
  }

  /// Returns false if the waiter was already removed.
  private synchronized boolean leave(Waiter waiter) {
    var edge = waiter.edge;
    var all = byKey.get(edge.key());
    if (all == null || !all.remove(waiter)) {
      return false;
    }
    if (all.isEmpty()) {
      byKey.remove(edge.key());
    }
    graph.remove(edge);
    if (!edge.isFirst()) {
      lookout.ends(edge);
    }
    if (waiter.timer != null) {
      waiter.timer.cancel();
    }
    return true;
  }

  /// The current waits.
  public synchronized List<Edge> edges() {
    return byKey.values().stream().flatMap(Set::stream).map(waiter -> waiter.edge).toList();
  }
}
