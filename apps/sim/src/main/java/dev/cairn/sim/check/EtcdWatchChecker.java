package dev.cairn.sim.check;

import dev.cairn.sim.check.EtcdRevisionChecker.Change;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Checks that etcd watches deliver every change once and in revision order, across reconnections.
public final class EtcdWatchChecker {
  private EtcdWatchChecker() {}

  /// The changes that one client's watch on `prefix` received.
  ///
  /// @param from the start revision
  /// @param upTo the last revision that the client considers fully delivered
  /// @param received in order of arrival
  public record WatchHistory(
      int client, String prefix, long from, long upTo, List<Change> received) {
    public WatchHistory {
      received = List.copyOf(received);
    }

    boolean covers(Change change) {
      return change.revision() >= from
          && change.revision() <= upTo
          && change.key().startsWith(prefix);
    }
  }

  /// Returns an anomaly for the first watch with a duplicate, reordered or missing change.
  ///
  /// @param changes the changes that other clients observed
  public static Optional<Anomaly> findAnomaly(List<WatchHistory> watches, List<Change> changes) {
    var all = new LinkedHashSet<>(changes);
    watches.forEach(watch -> all.addAll(watch.received()));
    return watches.stream()
        .map(watch -> findOutOfOrder(watch).or(() -> findMissed(watch, all)))
        .flatMap(Optional::stream)
        .findFirst();
  }

  private static Optional<Anomaly> findOutOfOrder(WatchHistory watch) {
    var delivered = new HashSet<String>();
    long last = watch.from();
    for (var change : watch.received()) {
      if (change.revision() < last || !delivered.add(change.identity())) {
        return findAnomaly("a watch delivers each change once, in order", watch, change);
      }
      last = change.revision();
    }
    return Optional.empty();
  }

  private static Optional<Anomaly> findMissed(WatchHistory watch, Set<Change> all) {
    var received = Set.copyOf(watch.received());
    return all.stream()
        .filter(change -> watch.covers(change) && !received.contains(change))
        .findFirst()
        .flatMap(change -> findAnomaly("a watch misses no change", watch, change));
  }

  private static Optional<Anomaly> findAnomaly(
      String invariant, WatchHistory watch, Change change) {
    return Optional.of(
        new Anomaly(
            invariant,
            "client %d watched %s* from revision %d to %d; %s"
                .formatted(watch.client(), watch.prefix(), watch.from(), watch.upTo(), change),
            watch.received().stream()
                .filter(near -> Math.abs(near.revision() - change.revision()) < 10)
                .map(Change::toString)
                .toList()));
  }
}
