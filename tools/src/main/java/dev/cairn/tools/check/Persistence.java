package dev.cairn.tools.check;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Tells what lasts from what only was so at one look: a cluster at work changes while it is looked
/// at, one part of it after the other.
///
/// A problem is there for certain once every look found it for [#LASTS_NANOS] and at least
/// [#LOOKS_MIN] times. For one thread.
final class Persistence {
  static final long LASTS_NANOS = 4_000_000_000L;
  static final int LOOKS_MIN = 3;

  private final Map<Problem.Identity, Seen> seen = new HashMap<>();
  private List<Problem> last = List.of();

  private record Seen(long sinceNanos, int looks, boolean certain) {}

  /// What a look at that time has found.
  void look(Collection<Problem> problems, long nowNanos) {
    Set<Problem.Identity> found =
        problems.stream().map(Problem::identity).collect(Collectors.toSet());
    seen.keySet().retainAll(found);
    for (var identity : found) {
      var before = seen.getOrDefault(identity, new Seen(nowNanos, 0, false));
      int looks = before.looks() + 1;
      boolean certain = looks >= LOOKS_MIN && nowNanos - before.sinceNanos() >= LASTS_NANOS;
      seen.put(identity, new Seen(before.sinceNanos(), looks, certain));
    }
    last = List.copyOf(problems);
  }

  /// Whether another look would tell nothing new: nothing was found, or only what is certain.
  boolean isDecided() {
    return seen.values().stream().allMatch(Seen::certain);
  }

  /// What lasts.
  List<Problem> certain() {
    return last.stream().filter(this::isCertain).toList();
  }

  /// What the last look found and an earlier one did not.
  List<Problem> passing() {
    return last.stream().filter(problem -> !isCertain(problem)).toList();
  }

  private boolean isCertain(Problem problem) {
    var known = seen.get(problem.identity());
    return known != null && known.certain();
  }
}
