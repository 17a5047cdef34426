package dev.cairn.pd.scatter;

import dev.cairn.base.env.Clock;
import dev.cairn.pd.operator.Operator;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/// The state of each scatter group. A group expires a few minutes after its last use. Not
/// thread-safe.
final class Groups {
  private static final long KEPT_NANOS = Duration.ofMinutes(3).toNanos();
  private static final int GROUPS_MAX = 4096;

  private final Clock clock;
  private final LinkedHashMap<String, Group> byName = new LinkedHashMap<>();

  Groups(Clock clock) {
    this.clock = clock;
  }

  /// The group's state, created empty if the group is new.
  Group of(String name) {
    long now = clock.monotonicNanos();
    var groups = byName.values().iterator();
    while (groups.hasNext()
        && (now - groups.next().usedNanos > KEPT_NANOS || byName.size() > GROUPS_MAX)) {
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
    private final Tally peers = new Tally();
    private final Tally leaders = new Tally();
    private final Map<Long, Operator> operators = new HashMap<>();
    private long usedNanos;

    Tally peers() {
      return peers;
    }

    Tally leaders() {
      return leaders;
    }

    /// The most recent operator of each Region in the group.
    Map<Long, Operator> operators() {
      return operators;
    }
  }
}
