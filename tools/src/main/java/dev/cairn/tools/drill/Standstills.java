package dev.cairn.tools.drill;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/// How long things that ought to go on all the time stood still. Times are those of
/// `System.nanoTime`. Thread-safe.
final class Standstills {
  private static final class Thing {
    private long begunNanos;
    private long doneNanos;
    private long longestNanos;
  }

  private final Map<String, Thing> things = new TreeMap<>();

  /// `what` went on: something that was begun and done then.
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

  /// Forgets what was until now: from here on it counts.
  synchronized void forget() {
    things.values().forEach(thing -> thing.longestNanos = 0);
  }

  /// Whether `what` has gone on with something that was begun after that time.
  synchronized boolean goesOnSince(String what, long nanos) {
    var thing = things.get(what);
    return thing != null && thing.begunNanos - nanos > 0;
  }

  /// The longest of all, one that lasts until now included.
  synchronized Duration longest(long nowNanos) {
    return Duration.ofNanos(
        things.values().stream()
            .mapToLong(thing -> Math.max(thing.longestNanos, nowNanos - thing.doneNanos))
            .max()
            .orElse(0));
  }
}
