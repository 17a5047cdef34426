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
/// A problem is confirmed once every scan has found it for [#CONFIRM_NANOS] and at least
/// [#SCANS_MIN] times. Not thread-safe.
final class TransientProblemFilter {
  static final long CONFIRM_NANOS = 4_000_000_000L;
  static final int SCANS_MIN = 3;

  private final Map<Problem.Identity, Seen> seen = new HashMap<>();
  private List<Problem> last = List.of();

  private record Seen(long sinceNanos, int scans, boolean confirmed) {}

  /// Records the findings of one scan.
  void recordScan(Collection<Problem> problems, long nowNanos) {
    Set<Problem.Identity> found =
        problems.stream().map(Problem::identity).collect(Collectors.toSet());
    seen.keySet().retainAll(found);
    for (var identity : found) {
      var before = seen.getOrDefault(identity, new Seen(nowNanos, 0, false));
      int scans = before.scans() + 1;
      boolean confirmed = scans >= SCANS_MIN && nowNanos - before.sinceNanos() >= CONFIRM_NANOS;
      seen.put(identity, new Seen(before.sinceNanos(), scans, confirmed));
    }
    last = List.copyOf(problems);
  }

  /// Whether no unconfirmed findings remain.
  boolean isDecided() {
    return seen.values().stream().allMatch(Seen::confirmed);
  }

  /// The confirmed problems.
  List<Problem> certain() {
    return last.stream().filter(this::isConfirmed).toList();
  }

  /// The findings of the last scan that are not confirmed yet.
  List<Problem> unconfirmed() {
    return last.stream().filter(problem -> !isConfirmed(problem)).toList();
  }

  private boolean isConfirmed(Problem problem) {
    var known = seen.get(problem.identity());
    return known != null && known.confirmed();
  }
}
