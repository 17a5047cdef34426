package dev.cairn.sim.check;

import dev.cairn.sim.check.RevisionCheck.Change;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Whether watches were told everything once, in the order of revisions, however often they had to
/// begin anew where they were.
public final class WatchCheck {
  private WatchCheck() {}

  /// What a client heard of the keys that begin with `prefix`.
  ///
  /// @param client who watched
  /// @param from the first revision it wanted to hear of
  /// @param upTo the last one of which it believes to have heard everything
  /// @param heard in the order in which it came
  public record Watched(int client, String prefix, long from, long upTo, List<Change> heard) {
    /// Copies the list.
    public Watched {
      heard = List.copyOf(heard);
    }

    boolean covers(Change change) {
      return change.revision() >= from
          && change.revision() <= upTo
          && change.key().startsWith(prefix);
    }
  }

  /// The first watch that was told something wrong.
  ///
  /// @param changes that others know of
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
        return complain("a watch hears everything once, in order", watched, change);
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
        .flatMap(change -> complain("a watch misses nothing", watched, change));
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
