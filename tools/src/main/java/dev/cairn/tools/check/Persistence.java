package dev.cairn.tools.check;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Separates persistent problems from transient ones, which appear because a live cluster changes
/// during a scan.
///
/// A problem is confirmed once every scan has found it for [#LASTS_NANOS] and at least [#LOOKS_MIN]
/// times. Not thread-safe.
final class Persistence {
  static final long LASTS_NANOS = 4_000_000_000L;
  static final int LOOKS_MIN = 3;

  private final Map<Problem.Identity, Seen> seen = new HashMap<>();
  private List<Problem> last = List.of();

  private record Seen(long sinceNanos, int looks, boolean certain) {}

  /// Records the findings of one scan.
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

  /// Whether no unconfirmed findings remain.
  boolean isDecided() {
    return seen.values().stream().allMatch(Seen::certain);
  }

  /// The confirmed problems.
  List<Problem> certain() {
    return last.stream().filter(this::isCertain).toList();
  }

  /// The findings of the last scan that are not confirmed yet.
  List<Problem> passing() {
    return last.stream().filter(problem -> !isCertain(problem)).toList();
  }

  private boolean isCertain(Problem problem) {
    var known = seen.get(problem.identity());
    return known != null && known.certain();
  }
}
