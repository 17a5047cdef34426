package dev.cairn.tools.drill;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/// Measures the longest gap between successes of named activities. Times are from
/// `System.nanoTime`. Thread-safe.
final class DowntimeTracker {
  private static final class Activity {
    private long startNanos;
    private long doneNanos;
    private long longestNanos;
  }

  private final Map<String, Activity> activities = new TreeMap<>();

  /// Records a successful operation of `name`.
  synchronized void recordSuccess(String name, long startNanos, long doneNanos) {
    var activity = activities.get(name);
    if (activity == null) {
      activity = new Activity();
      activities.put(name, activity);
    } else {
      activity.longestNanos = Math.max(activity.longestNanos, doneNanos - activity.doneNanos);
    }
    activity.startNanos = startNanos;
    activity.doneNanos = doneNanos;
  }

  /// Discards the gaps measured so far.
  synchronized void reset() {
    activities.values().forEach(activity -> activity.longestNanos = 0);
  }

  /// Whether an operation of `name` that started after `nanos` has succeeded.
  synchronized boolean hasSucceededSince(String name, long nanos) {
    var activity = activities.get(name);
    return activity != null && activity.startNanos - nanos > 0;
  }

  /// The longest gap of any activity, including one still open.
  synchronized Duration longest(long nowNanos) {
    return Duration.ofNanos(
        activities.values().stream()
            .mapToLong(activity -> Math.max(activity.longestNanos, nowNanos - activity.doneNanos))
            .max()
            .orElse(0));
  }
}
