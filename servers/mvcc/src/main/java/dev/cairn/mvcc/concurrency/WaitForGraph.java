package dev.cairn.mvcc.concurrency;

import dev.cairn.base.env.Clock;
import dev.cairn.mvcc.concurrency.WaiterManager.Edge;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The wait-for graph for deadlock detection.
///
/// Waits are short and are reported again on each retry, so an edge that is not refreshed expires:
/// its removal message was lost.
///
/// Thread-safe.
public final class WaitForGraph {
  private final Clock clock;
  private final long ttlNanos;

  /// Ordered from least to most recently reported.
  private final LinkedHashMap<Edge, Long> reportedAt = new LinkedHashMap<>();

  private final Map<Long, Set<Edge>> byWaiter = new HashMap<>();

  /// `ttl` is the longest possible wait.
  public WaitForGraph(Clock clock, Duration ttl) {
    this.clock = clock;
    this.ttlNanos = ttl.toNanos();
  }

  /// Adds an edge, unless it would close a cycle. In that case returns the cycle, which starts with
  /// `edge` and ends with the edge that waits for its waiter.
  public synchronized List<Edge> add(Edge edge) {
    long now = clock.monotonicNanos();
    expireUntil(now - ttlNanos);
    var cycle = findCycle(edge);
    if (cycle.isEmpty()) {
      reportedAt.remove(edge);
      reportedAt.put(edge, now);
      byWaiter.computeIfAbsent(edge.waiter(), _ -> new LinkedHashSet<>()).add(edge);
    }
    return cycle;
  }

  public synchronized void remove(Edge edge) {
    if (reportedAt.remove(edge) != null) {
      removeFromIndex(edge);
    }
  }

  /// Removes all waits of a transaction.
  public synchronized void removeAll(long waiter) {
    var edges = byWaiter.remove(waiter);
    if (edges != null) {
      edges.forEach(reportedAt::remove);
    }
  }

  private void expireUntil(long nanos) {
    var oldest = reportedAt.entrySet().iterator();
    while (oldest.hasNext()) {
      var next = oldest.next();
      if (next.getValue() - nanos > 0) {
        return;
      }
      oldest.remove();
      removeFromIndex(next.getKey());
    }
  }

  private void removeFromIndex(Edge edge) {
    var edges = byWaiter.get(edge.waiter());
    if (edges != null && edges.remove(edge) && edges.isEmpty()) {
      byWaiter.remove(edge.waiter());
    }
  }

  private List<Edge> findCycle(Edge first) {
    var reachedBy = new HashMap<Long, Edge>();
    reachedBy.put(first.holder(), first);
    var next = new ArrayDeque<>(List.of(first.holder()));
    while (!next.isEmpty()) {
      for (var edge : byWaiter.getOrDefault(next.removeLast(), Set.of())) {
        if (edge.holder() == first.waiter()) {
          return path(first, edge, reachedBy);
        }
        if (reachedBy.putIfAbsent(edge.holder(), edge) == null) {
          next.addLast(edge.holder());
        }
      }
    }
    return List.of();
  }

  private static List<Edge> path(Edge first, Edge last, Map<Long, Edge> reachedBy) {
    var path = new ArrayList<Edge>();
    for (var edge = last;
        !edge.equals(first);
        edge = reachedBy.getOrDefault(edge.waiter(), first)) {
      path.add(edge);
    }
    path.add(first);
    return path.reversed();
  }
}
