package dev.cairn.it.load;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Counts the events without which a run proves nothing. Thread-safe.
public final class Progress {
  private final Map<String, Long> counts = new TreeMap<>();
  private final Set<String> steady = new TreeSet<>();

  /// Declares an event that must occur at some time in the run.
  public synchronized void expect(String event) {
    counts.putIfAbsent(event, 0L);
  }

  /// Declares an event that must keep occurring, also during each fault.
  public synchronized void expectSteadily(String event) {
    expect(event);
    steady.add(event);
  }

  /// Counts one more occurrence.
  public synchronized void count(String event) {
    counts.merge(event, 1L, Long::sum);
  }

  /// How often the event has occurred.
  public synchronized long of(String event) {
    return counts.getOrDefault(event, 0L);
  }

  /// A copy of all counts.
  public synchronized Map<String, Long> counts() {
    return new TreeMap<>(counts);
  }

  /// The expected events that have never occurred.
  public synchronized List<String> missing() {
    return counts.keySet().stream().filter(event -> counts.get(event) == 0).toList();
  }

  /// The steady events that have not occurred since [#counts] returned `earlier`.
  public synchronized List<String> stalledSince(Map<String, Long> earlier) {
    return steady.stream().filter(event -> counts.get(event).equals(earlier.get(event))).toList();
  }
}
