package dev.cairn.dashboard;

import dev.cairn.base.env.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Keeps the latest readiness of each node, and asks the nodes again when it is read. At most one
/// request per node is in flight. Thread-safe.
final class ReadinessCache {
  private static final Duration REFRESH_AFTER = Duration.ofSeconds(2);

  /// An older result is not shown.
  private static final Duration AGE_MAX = Duration.ofSeconds(8);

  /// A node that answers this quickly is shown as it is now, not as the previous reader saw it.
  private static final Duration REFRESH_WAIT_MAX = Duration.ofMillis(200);

  private final Clock clock;
  private final Source source;
  private final Duration waitMax;
  private final Map<String, Node> nodes = new HashMap<>();

  /// Asks one node.
  @FunctionalInterface
  interface Source {
    /// Does not block. The result always arrives, within seconds, and describes any failure.
    CompletableFuture<NodeReadiness> fetch(String address);
  }

  private record Fetch(long startNanos, CompletableFuture<NodeReadiness> result) {}

  /// @param previous the finished request before `latest`
  private record Node(Fetch latest, @Nullable Fetch previous) {
    @Nullable NodeReadiness current(long nowNanos) {
      var finished = latest.result.isDone() ? latest : previous;
      return finished == null || nowNanos - finished.startNanos > AGE_MAX.toNanos()
          ? null
          : finished.result.join();
    }
  }

  /// `waitMax` is how long after its start a request may delay a reader that has no other result.
  ReadinessCache(Clock clock, Source source, Duration waitMax) {
    this.waitMax = waitMax;
    this.clock = clock;
    this.source = source;
  }

  /// The readiness of each of these nodes. Any other node is forgotten. It waits for the nodes that
  /// have no recent result, because a reader such as `cairn status` asks only once.
  Map<String, NodeReadiness> read(Set<String> addresses) {
    var refreshed = refresh(addresses);
    long now = clock.monotonicNanos();
    BoundedWait.forAll(
        refreshed.values().stream()
            .map(Node::latest)
            .filter(fetch -> now - fetch.startNanos < REFRESH_WAIT_MAX.toNanos())
            .map(Fetch::result)
            .toList(),
        REFRESH_WAIT_MAX);
    var awaited =
        refreshed.values().stream()
            .filter(node -> node.current(now) == null)
            .map(Node::latest)
            .filter(fetch -> now - fetch.startNanos < waitMax.toNanos());
    BoundedWait.forAll(awaited.map(Fetch::result).toList(), waitMax);
    var results = new HashMap<String, NodeReadiness>();
    refreshed.forEach((address, node) ->
        results.put(
            address,
            Objects.requireNonNullElse(
                node.current(now), NodeReadiness.unknown("waiting for a response"))));
    return results;
  }

  private synchronized Map<String, Node> refresh(Set<String> addresses) {
    nodes.keySet().retainAll(addresses);
    long now = clock.monotonicNanos();
    for (var address : addresses) {
      var node = nodes.get(address);
      var last = node == null ? null : node.latest;
      if (last == null
          || (last.result.isDone() && now - last.startNanos >= REFRESH_AFTER.toNanos())) {
        nodes.put(address, new Node(new Fetch(now, source.fetch(address)), last));
      }
    }
    return Map.copyOf(nodes);
  }
}
