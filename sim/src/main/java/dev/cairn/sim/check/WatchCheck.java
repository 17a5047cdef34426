package dev.cairn.sim.check;

import dev.cairn.sim.check.RevisionCheck.Change;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Checks that etcd watches deliver every change once and in revision order, across reconnections.
public final class WatchCheck {
  private WatchCheck() {}

  /// The changes that one client's watch on `prefix` received.
  ///
  /// @param from the start revision
  /// @param upTo the last revision that the client considers fully delivered
  /// @param heard in order of arrival
  public record Watched(int client, String prefix, long from, long upTo, List<Change> heard) {
    public Watched {
      heard = List.copyOf(heard);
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
  public static Optional<Complaint> complain(List<Watched> watches, List<Change> changes) {
    var all = new LinkedHashSet<>(changes);
    watches.forEach(watched -> all.addAll(watched.heard()));
    return watches.stream()
        .map(watched -> disorder(watched).or(() -> missed(watched, all)))
        .flatMap(Optional::stream)
        .findFirst();
  }

  private static Optional<Complaint> disorder(Watched watched) {
    var places = new HashSet<String>();
    long last = watched.from();
    for (var change : watched.heard()) {
      if (change.revision() < last || !places.add(change.place())) {
        return complain("a watch delivers each change once, in order", watched, change);
      }
      last = change.revision();
    }
    return Optional.empty();
  }

  private static Optional<Complaint> missed(Watched watched, Set<Change> all) {
    var heard = Set.copyOf(watched.heard());
    return all.stream()
        .filter(change -> watched.covers(change) && !heard.contains(change))
        .findFirst()
        .flatMap(change -> complain("a watch misses no change", watched, change));
  }

  private static Optional<Complaint> complain(String law, Watched watched, Change change) {
    return Optional.of(
        new Complaint(
            law,
            "client %d watched %s* from revision %d to %d; %s"
                .formatted(
                    watched.client(), watched.prefix(), watched.from(), watched.upTo(), change),
            watched.heard().stream()
                .filter(near -> Math.abs(near.revision() - change.revision()) < 10)
                .map(Change::toString)
                .toList()));
  }
}
