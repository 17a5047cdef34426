package dev.cairn.tools.drill;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/// Tracks Regions from the loss of their leader until they have a new one and, if clients use them,
/// accept writes. Times are from `System.nanoTime`. Thread-safe.
final class LeaderTable {
  static final String HEADER = "REGION  OLD STORE  NEW STORE  STATE      SECONDS";

  /// A Region's recovery state.
  enum State {
    NO_LEADER("no leader"),
    LED("led"),
    WRITTEN("written");

    private final String label;

    State(String label) {
      this.label = label;
    }
  }

  /// One state change.
  ///
  /// @param from the old leader's store
  /// @param to the new leader's store; 0 for none
  /// @param after the time since the leader was lost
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

  private record LeaderLoss(long from, long sinceNanos, boolean hasLeader) {}

  private final Map<Long, LeaderLoss> losses = new TreeMap<>();
  private final Set<Long> used;
  private Map<Long, Long> leaders;
  private Duration longest = Duration.ZERO;

  /// Starts from the state before the fault.
  ///
  /// @param leaders the leader's store by Region ID
  /// @param used the Regions that clients write to
  LeaderTable(Map<Long, Long> leaders, Set<Long> used) {
    this.leaders = Map.copyOf(leaders);
    this.used = Set.copyOf(used);
  }

  /// Records that a store lost all its leaders.
  synchronized List<Row> storeLost(long store, long nowNanos) {
    return leaders.entrySet().stream()
        .filter(leader -> leader.getValue() == store)
        .map(leader -> regionLost(leader.getKey(), nowNanos))
        .toList();
  }

  /// Records that a Region lost its leader.
  synchronized Row regionLost(long region, long nowNanos) {
    long from = leaders.getOrDefault(region, 0L);
    losses.put(region, new LeaderLoss(from, nowNanos, false));
    return new Row(region, from, 0, State.NO_LEADER, Duration.ZERO);
  }

  /// Updates the current leaders and returns the state changes.
  ///
  /// @param written whether a Region has accepted writes that started after a given time
  synchronized List<Row> update(
      Map<Long, Long> now, BiPredicate<Long, Long> written, long nowNanos) {
    leaders = Map.copyOf(now);
    var rows = new ArrayList<Row>();
    for (var entry : List.copyOf(losses.entrySet())) {
      long region = entry.getKey();
      var loss = entry.getValue();
      long to = leaders.getOrDefault(region, 0L);
      var after = Duration.ofNanos(nowNanos - loss.sinceNanos);
      if (!loss.hasLeader && to != 0 && to != loss.from) {
        rows.add(new Row(region, loss.from, to, State.LED, after));
        longest = after.compareTo(longest) > 0 ? after : longest;
        loss = new LeaderLoss(loss.from, loss.sinceNanos, true);
        losses.put(region, loss);
      }
      if (loss.hasLeader && !used.contains(region)) {
        losses.remove(region);
      } else if (loss.hasLeader && written.test(region, loss.sinceNanos)) {
        rows.add(new Row(region, loss.from, to, State.WRITTEN, after));
        losses.remove(region);
      }
    }
    return rows;
  }

  /// Whether every Region has recovered.
  synchronized boolean isSettled() {
    return losses.isEmpty();
  }

  /// The longest time until a Region had a new leader.
  synchronized Duration longest() {
    return longest;
  }
}
