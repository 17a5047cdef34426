package dev.cairn.dashboard.history;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// The events and recoveries of a window, newest first and at most 500 each. If there are more,
/// leader moves and finished recoveries are left out first.
///
/// @param recoveriesOmitted the number of affected Regions that are not listed
public record EventList(List<Event> events, List<Recovery> recoveries, long recoveriesOmitted) {
  private static final int LISTED_MAX = 500;

  /// The list for the `window` before `now`. An open recovery is listed even if it began earlier.
  public static EventList of(History history, long now, Duration window) {
    long from = now - window.toMillis();
    var events =
        new ArrayList<>(history.between(HistoryTable.EVENTS, Event.class, from, now).reversed());
    events.addAll(history.between(HistoryTable.LEADER_MOVES, Event.class, from, now).reversed());
    var recoveries =
        history.between(HistoryTable.RECOVERIES, Recovery.class, 0, now).reversed().stream()
            .filter(recovery -> recovery.state() != Recovery.State.CANCELLED)
            .filter(recovery -> recovery.isOpen() || recovery.endTime() >= from)
            .sorted(Comparator.comparing(recovery -> !recovery.isOpen()))
            .toList();
    long omitted =
        events.stream().mapToLong(Event::recoveriesOmitted).sum()
            + Math.max(0, recoveries.size() - LISTED_MAX);
    return new EventList(newestFirst(events), newestFirst(recoveries), omitted);
  }

  private static <T extends HistoryEntry> List<T> newestFirst(List<T> byPriority) {
    return byPriority.stream()
        .limit(LISTED_MAX)
        .sorted(
            Comparator.<T>comparingLong(HistoryEntry::time)
                .thenComparingLong(HistoryEntry::id)
                .reversed())
        .toList();
  }
}
