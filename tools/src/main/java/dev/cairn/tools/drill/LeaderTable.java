package dev.cairn.tools.drill;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/// Which Regions have lost the leader they had, until they have another and, if they are used, are
/// written to. Times are those of `System.nanoTime`. Thread-safe.
final class LeaderTable {
  static final String HEADER = "REGION  OLD STORE  NEW STORE  STATE      SECONDS";

  /// What has become of a Region.
  enum State {
    NO_LEADER("no leader"),
    LED("led"),
    WRITTEN("written");

    private final String label;

    State(String label) {
      this.label = label;
    }
  }

  /// A line: what has changed.
  ///
  /// @param from the store that led
  /// @param to the one that leads, 0 for none
  /// @param after how long after the leader was lost
  record Row(long region, long from, long to, State state, Duration after) {
    @Override
    public String toString() {
      return String.format(
          Locale.ROOT,
          "%6d %10d %10s  %-9s %8.1f",
          region,
          from,
          to == 0 ? "-" : Long.toString(to),
          state.label,
          after.toMillis() / 1000.0);
    }
  }

  private record Loss(long from, long sinceNanos, boolean led) {}

  private final Map<Long, Loss> losses = new TreeMap<>();
  private final Set<Long> used;
  private Map<Long, Long> leaders;
  private Duration longest = Duration.ZERO;

  /// Regions as they are before anything happens.
  ///
  /// @param leaders the stores of their leaders
  /// @param used those that somebody writes to
  LeaderTable(Map<Long, Long> leaders, Set<Long> used) {
    this.leaders = Map.copyOf(leaders);
    this.used = Set.copyOf(used);
  }

  /// That store leads no more from now on.
  synchronized List<Row> storeLost(long store, long nowNanos) {
    return leaders.entrySet().stream()
        .filter(leader -> leader.getValue() == store)
        .map(leader -> regionLost(leader.getKey(), nowNanos))
        .toList();
  }

  /// That Region's leader leads no more from now on.
  synchronized Row regionLost(long region, long nowNanos) {
    long from = leaders.getOrDefault(region, 0L);
    losses.put(region, new Loss(from, nowNanos, false));
    return new Row(region, from, 0, State.NO_LEADER, Duration.ZERO);
  }

  /// Looks at who leads now.
  ///
  /// @param written whether a Region takes writes that were begun after a time
  /// @return what has changed since the last look
  synchronized List<Row> look(Map<Long, Long> now, BiPredicate<Long, Long> written, long nowNanos) {
    leaders = Map.copyOf(now);
    var rows = new ArrayList<Row>();
    for (var entry : List.copyOf(losses.entrySet())) {
      long region = entry.getKey();
      var loss = entry.getValue();
      long to = leaders.getOrDefault(region, 0L);
      var after = Duration.ofNanos(nowNanos - loss.sinceNanos);
      if (!loss.led && to != 0 && to != loss.from) {
        rows.add(new Row(region, loss.from, to, State.LED, after));
        longest = after.compareTo(longest) > 0 ? after : longest;
        loss = new Loss(loss.from, loss.sinceNanos, true);
        losses.put(region, loss);
      }
      if (loss.led && !used.contains(region)) {
        losses.remove(region);
      } else if (loss.led && written.test(region, loss.sinceNanos)) {
        rows.add(new Row(region, loss.from, to, State.WRITTEN, after));
        losses.remove(region);
      }
    }
    return rows;
  }

  /// Whether every Region is well again.
  synchronized boolean isSettled() {
    return losses.isEmpty();
  }

  /// How long it took at most until a Region had a leader again.
  synchronized Duration longest() {
    return longest;
  }
}
