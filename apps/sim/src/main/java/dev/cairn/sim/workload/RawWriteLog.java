package dev.cairn.sim.workload;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;

/// The states that one writer has tried to give each raw key, in order. State 0 is absence.
final class RawWriteLog {
  private final NavigableMap<String, List<State>> keys = new TreeMap<>();

  /// The result of one write, if that has taken effect.
  static final class State {
    private final Optional<String> value;
    private long acknowledgedTs = Long.MAX_VALUE;

    private State(Optional<String> value) {
      this.value = value;
    }

    /// @param timestamp allocated after the response
    void acknowledge(long timestamp) {
      acknowledgedTs = timestamp;
    }
  }

  NavigableSet<String> keys() {
    return keys.navigableKeySet();
  }

  /// Call it before the write is sent.
  State begin(String key, Optional<String> value) {
    var states =
        keys.computeIfAbsent(key, _ -> new ArrayList<>(List.of(new State(Optional.empty()))));
    states.add(new State(value));
    return states.getLast();
  }

  /// The first state from number `from` on that has this value, or -1.
  int find(String key, Optional<String> value, int from) {
    var states = keys.getOrDefault(key, List.of());
    for (int i = from; i < states.size(); i++) {
      if (states.get(i).value.equals(value)) {
        return i;
      }
    }
    return -1;
  }

  /// The last state that was acknowledged before `timestamp`.
  int acknowledgedBefore(String key, long timestamp) {
    var states = keys.getOrDefault(key, List.of());
    int last = states.size() - 1;
    while (last > 0 && states.get(last).acknowledgedTs > timestamp) {
      last--;
    }
    return last;
  }
}
