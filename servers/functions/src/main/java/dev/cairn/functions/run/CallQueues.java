package dev.cairn.functions.run;

import dev.cairn.engine.replicated.RegionContext;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The waiting calls of each Region that has a batch in progress. Functions take turns, so a slow
/// one delays the others by only one batch. Thread-safe.
final class CallQueues {
  private static final int BATCH_CALLS_MAX = 256;

  private final Map<Long, SequencedMap<Group, ArrayDeque<Waiting>>> byRegion = new HashMap<>();

  /// What the calls of one batch have in common.
  record Group(String function, RegionContext context) {}

  record Waiting(Call call, BooleanSupplier isCancelled, Consumer<CallOutcome> done) {}

  record Turn(Group group, List<Waiting> calls) {}

  /// Returns whether the Region was idle. The caller must then [#take] until there is nothing left.
  synchronized boolean add(Group group, Waiting call) {
    boolean wasIdle = !byRegion.containsKey(group.context.region());
    queue(group).addLast(call);
    return wasIdle;
  }

  /// Returns calls to the front of their queue. Their group gets the last turn.
  synchronized void putBack(Group group, List<Waiting> calls) {
    calls.reversed().forEach(call -> queue(group).addFirst(call));
    var groups = groups(group.context.region());
    var queue = groups.get(group);
    if (queue != null) {
      groups.putLast(group, queue);
    }
  }

  /// The next calls to run. Null makes the Region idle.
  synchronized @Nullable Turn take(long region) {
    var groups = groups(region);
    var first = groups.pollFirstEntry();
    if (first == null) {
      byRegion.remove(region);
      return null;
    }
    var queue = first.getValue();
    var calls = new ArrayList<Waiting>();
    while (!queue.isEmpty() && calls.size() < BATCH_CALLS_MAX) {
      calls.add(queue.removeFirst());
    }
    if (!queue.isEmpty()) {
      groups.putLast(first.getKey(), queue);
    }
    return new Turn(first.getKey(), calls);
  }

  private SequencedMap<Group, ArrayDeque<Waiting>> groups(long region) {
    return byRegion.computeIfAbsent(region, _ -> new LinkedHashMap<>());
  }

  private ArrayDeque<Waiting> queue(Group group) {
    return groups(group.context.region()).computeIfAbsent(group, _ -> new ArrayDeque<>());
  }
}
