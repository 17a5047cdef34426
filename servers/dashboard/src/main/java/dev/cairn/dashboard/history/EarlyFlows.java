package dev.cairn.dashboard.history;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/// The traffic that store heartbeats have reported ahead of the Regions' own heartbeats, which
/// report it again and must not count it twice. Not thread-safe.
final class EarlyFlows {
  private static final int ENTRIES_MAX = 8_192;
  private static final int ENTRY_BYTES = 224;
  static final long HEAP_BYTES_MAX = (long) ENTRIES_MAX * ENTRY_BYTES;

  /// After this long the leader has moved, and will not report the traffic.
  private static final long EXPIRY_MILLIS = Duration.ofMinutes(15).toMillis();

  private final Map<Leader, Counted> counted = new HashMap<>();

  /// A Region's leader on a store.
  record Leader(long region, long store) {}

  /// @param latest the part of `flow` from the last store heartbeat
  private record Counted(Flow flow, Flow latest, long time) {}

  /// Remembers traffic from a store heartbeat. Returns false if there is no room; the traffic must
  /// then be left to the Region's heartbeat.
  boolean tryAdd(Leader leader, Flow flow, long time) {
    var before = counted.get(leader);
    if (before == null && counted.size() >= ENTRIES_MAX) {
      return false;
    }
    counted.put(leader, new Counted(before == null ? flow : before.flow().plus(flow), flow, time));
    return true;
  }

  /// The part of a Region heartbeat's traffic that has not been counted yet.
  Flow takeUncounted(Leader leader, Flow reported) {
    var before = counted.remove(leader);
    if (before == null) {
      return reported;
    }
    // Only the last store heartbeat can be ahead of this one.
    var ahead = before.flow().beyond(reported).atMost(before.latest());
    if (!ahead.isEmpty()) {
      counted.put(leader, new Counted(ahead, ahead, before.time()));
    }
    return reported.beyond(before.flow());
  }

  void expire(long now) {
    counted.values().removeIf(entry -> now - entry.time() > EXPIRY_MILLIS);
  }

  long heapBytes() {
    return (long) counted.size() * ENTRY_BYTES;
  }
}
