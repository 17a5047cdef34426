package dev.cairn.dashboard.history;

import dev.cairn.pd.schedule.driver.PlacementDriver;
import java.time.Duration;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Records the leaders that leave one store within a few seconds as one event.
///
/// Thread: the history loop.
final class LeaderMoveRecorder {
  private static final long GROUP_MILLIS = Duration.ofSeconds(5).toMillis();
  private static final int TARGETS_NAMED_MAX = 5;

  private final History history;
  private final PlacementDriver driver;
  private final Map<Long, Group> bySource = new TreeMap<>();

  private static final class Group {
    private final Election first;
    private final SortedSet<Long> targets = new TreeSet<>();
    private int count;
    private int publishedCount;

    Group(Election first) {
      this.first = first;
    }
  }

  LeaderMoveRecorder(History history, PlacementDriver driver) {
    this.history = history;
    this.driver = driver;
  }

  void record(Election election) {
    if (election.from() != election.to()) {
      var group = bySource.computeIfAbsent(election.from(), _ -> new Group(election));
      group.targets.add(election.to());
      group.count++;
    }
  }

  /// Adds or updates the event of each group that has grown.
  void publish(long now) {
    bySource.forEach((store, group) -> {
      if (group.count > group.publishedCount) {
        group.publishedCount = group.count;
        var kind = Event.Kind.LEADERS_MOVED;
        history.put(
            HistoryTable.LEADER_MOVES,
            new Event(
                group.first.time(), store, kind, Event.Severity.INFO, store, "", text(group), 0));
      }
    });
    bySource.values().removeIf(group -> now - group.first.time() >= GROUP_MILLIS);
  }

  private String text(Group group) {
    var leaders =
        group.count == 1
            ? "The leader of Region " + group.first.region()
            : group.count + " leaders";
    var targets =
        group.targets.size() > TARGETS_NAMED_MAX
            ? group.targets.size() + " stores"
            : group.targets.stream()
                .map(driver::storeTitle)
                .collect(
                    Collectors.joining(", ", group.targets.size() == 1 ? "store " : "stores ", ""));
    return leaders
        + " moved from store "
        + driver.storeTitle(group.first.from())
        + " to "
        + targets;
  }
}
