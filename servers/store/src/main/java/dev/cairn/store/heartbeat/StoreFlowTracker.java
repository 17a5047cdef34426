package dev.cairn.store.heartbeat;

import dev.cairn.store.load.ReadLoad;
import dev.cairn.store.load.WriteLoad;
import dev.cairn.store.pd.StoreFlow;
import dev.cairn.store.pd.StoreFlow.RegionFlow;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/// Measures a store's traffic between two store heartbeats from its Regions' counters. Thread-safe.
final class StoreFlowTracker {
  private static final int BUSIEST_MAX = 16;

  /// The weight of a request besides its size, so that reads of missing keys count too.
  private static final int REQUEST_BYTES = 64;

  /// The part of each counter's traffic that has been reported.
  private final Map<Counters, RegionFlow> reported = new HashMap<>();

  private long totalReadBytes;
  private long totalWrittenBytes;

  /// A Region's counters, which are replaced when it splits or gets a snapshot.
  record Counters(long region, ReadLoad reads, WriteLoad writes) {
    RegionFlow current() {
      return flow(reads.current(), writes.current());
    }

    RegionFlow inRegionHeartbeats() {
      return flow(reads.reported(), writes.reported());
    }

    private RegionFlow flow(ReadLoad.Counts read, WriteLoad.Counts written) {
      return new RegionFlow(region, read.reads(), read.bytes(), written.writes(), written.bytes());
    }
  }

  /// The traffic since the previous call, including the last of counters no longer in `current`.
  synchronized StoreFlow take(Set<Counters> current) {
    for (var counters : current) {
      reported.computeIfAbsent(counters, _ -> new RegionFlow(counters.region(), 0, 0, 0, 0));
    }
    var flows = new HashMap<Long, RegionFlow>();
    for (var entry : reported.entrySet()) {
      var counted = entry.getKey().current();
      var flow = beyond(counted, entry.getValue());
      if (weight(flow) > 0) {
        entry.setValue(sum(entry.getValue(), flow));
        totalReadBytes += flow.readBytes();
        totalWrittenBytes += flow.writtenBytes();
        var unreported = atMost(flow, beyond(counted, entry.getKey().inRegionHeartbeats()));
        flows.merge(flow.region(), unreported, StoreFlowTracker::sum);
      }
    }
    reported.keySet().retainAll(current);
    var busiest =
        flows.values().stream()
            .filter(flow -> weight(flow) > 0)
            .sorted(Comparator.comparingLong(StoreFlowTracker::weight).reversed())
            .limit(BUSIEST_MAX)
            .toList();
    return new StoreFlow(totalReadBytes, totalWrittenBytes, busiest);
  }

  private static long weight(RegionFlow flow) {
    return flow.readBytes() + flow.writtenBytes() + REQUEST_BYTES * (flow.reads() + flow.writes());
  }

  /// What `one` has in excess of `other`; never negative.
  private static RegionFlow beyond(RegionFlow one, RegionFlow other) {
    return new RegionFlow(
        one.region(),
        Math.max(0, one.reads() - other.reads()),
        Math.max(0, one.readBytes() - other.readBytes()),
        Math.max(0, one.writes() - other.writes()),
        Math.max(0, one.writtenBytes() - other.writtenBytes()));
  }

  private static RegionFlow atMost(RegionFlow flow, RegionFlow limit) {
    return beyond(flow, beyond(flow, limit));
  }

  private static RegionFlow sum(RegionFlow one, RegionFlow other) {
    return new RegionFlow(
        one.region(),
        one.reads() + other.reads(),
        one.readBytes() + other.readBytes(),
        one.writes() + other.writes(),
        one.writtenBytes() + other.writtenBytes());
  }
}
