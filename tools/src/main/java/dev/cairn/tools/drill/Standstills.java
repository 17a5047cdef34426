package dev.cairn.tools.drill;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/// Measures the longest gap between successes of named activities. Times are from
/// `System.nanoTime`. Thread-safe.
final class Standstills {
  private static final class Thing {
    private long begunNanos;
    private long doneNanos;
    private long longestNanos;
  }

  private final Map<String, Thing> things = new TreeMap<>();

  /// Records a successful operation of `what`.
  synchronized void wentOn(String what, long begunNanos, long doneNanos) {
    var thing = things.get(what);
    if (thing == null) {
      thing = new Thing();
      things.put(what, thing);
    } else {
      thing.longestNanos = Math.max(thing.longestNanos, doneNanos - thing.doneNanos);
    }
    thing.begunNanos = begunNanos;
    thing.doneNanos = doneNanos;
  }

  /// Discards the gaps measured so far.
  synchronized void forget() {
    things.values().forEach(thing -> thing.longestNanos = 0);
  }

  /// Whether an operation of `what` that started after `nanos` has succeeded.
  synchronized boolean goesOnSince(String what, long nanos) {
    var thing = things.get(what);
    return thing != null && thing.begunNanos - nanos > 0;
  }

  /// The longest gap of any activity, including one still open.
  synchronized Duration longest(long nowNanos) {
    return Duration.ofNanos(
        things.values().stream()
            .mapToLong(thing -> Math.max(thing.longestNanos, nowNanos - thing.doneNanos))
            .max()
            .orElse(0));
  }
}
