package dev.cairn.it.combined;

import java.util.Map;
import java.util.TreeMap;

/// A planned break in history, on keys of [Keyspace#FOLLOWED] that nothing else uses.
///
/// @param watch what the watch does meanwhile, like `standby`
record Break(int number, Kind kind, Timing timing, Follower.Mode watch, Follower.Mode standby) {
  static final String PREFIX = "breaks/";

  private static final int KEYS = 4;

  enum Kind {
    DELETION("a range of keys was deleted with its history"),
    DESTRUCTION("a range of keys was destroyed with UnsafeDestroyRange"),
    IMPORT("keys were imported");

    private final String cause;

    Kind(String cause) {
      this.cause = cause;
    }

    /// The words by which a consumer names it.
    String cause() {
      return cause;
    }
  }

  /// When it starts, in relation to a [Fault].
  enum Timing {
    /// At about the same time, on the same store.
    WITH_FAULT,
    /// While the fault lasts, and another store leads.
    AFTER_FAILOVER,
    WITHOUT_FAULT
  }

  String prefix() {
    return PREFIX + number + "/";
  }

  /// The first key after its range.
  String end() {
    return PREFIX + number + "0";
  }

  /// The names of the values that it removes or imports, by key. Half are short enough for a write
  /// record.
  Map<String, String> pairs() {
    var pairs = new TreeMap<String, String>();
    for (int i = 0; i < KEYS; i++) {
      pairs.put(prefix() + i, number + "." + i + "*" + i % 2 * 300);
    }
    return pairs;
  }
}
