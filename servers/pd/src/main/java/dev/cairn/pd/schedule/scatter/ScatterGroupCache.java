package dev.cairn.pd.schedule.scatter;

import dev.cairn.base.env.Clock;
import dev.cairn.pd.schedule.operator.Operator;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/// The state of each scatter group. A group expires a few minutes after its last use. Not
/// thread-safe.
final class ScatterGroupCache {
  private static final long TTL_NANOS = Duration.ofMinutes(3).toNanos();
  private static final int GROUPS_MAX = 4096;

  private final Clock clock;
  private final LinkedHashMap<String, Group> byName = new LinkedHashMap<>();

  ScatterGroupCache(Clock clock) {
    this.clock = clock;
  }

  /// The group's state, created empty if the group is new.
  Group getOrCreate(String name) {
    long now = clock.monotonicNanos();
    var groups = byName.values().iterator();
    while (groups.hasNext()
        && (now - groups.next().usedNanos > TTL_NANOS || byName.size() > GROUPS_MAX)) {
      groups.remove();
    }
    var group = byName.containsKey(name) ? byName.remove(name) : new Group();
    group.usedNanos = now;
    // Reinsert at the end, so that the first entry is the least recently used.
    byName.put(name, group);
    return group;
  }

  /// The placements chosen for one group so far.
  static final class Group {
    private final PlacementCounter peers = new PlacementCounter();
    private final PlacementCounter leaders = new PlacementCounter();
    private final Map<Long, Operator> operators = new HashMap<>();
    private long usedNanos;

    PlacementCounter peers() {
      return peers;
    }

    PlacementCounter leaders() {
      return leaders;
    }

    /// The most recent operator of each Region in the group.
    Map<Long, Operator> operators() {
      return operators;
    }
  }
}
