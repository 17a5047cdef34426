package dev.cairn.dashboard.history;

import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.schedule.scheduler.SchedulerType;
import java.util.EnumSet;
import java.util.Set;

/// Why PD moves all leaders off a store.
enum EvictionCause {
  FAILED("failed store", "it failed its health checks"),
  SLOW("slow store", "its disk is slow"),
  STOPPING("stopping store", "it is stopping"),
  MANUAL("manual eviction", "an administrator added it to evict-leader-scheduler");

  private final String summary;
  private final String reason;

  EvictionCause(String summary, String reason) {
    this.summary = summary;
    this.reason = reason;
  }

  String summary() {
    return summary;
  }

  String reason() {
    return reason;
  }

  /// The causes that apply to the store now.
  static Set<EvictionCause> of(PlacementDriver driver, long store) {
    var causes = EnumSet.noneOf(EvictionCause.class);
    for (var cause : values()) {
      boolean applies =
          switch (cause) {
            case FAILED -> driver.isEvictedAsFailed(store);
            case SLOW -> driver.isEvictedBy(SchedulerType.EVICT_SLOW_STORE, store);
            case STOPPING -> driver.isEvictedBy(SchedulerType.EVICT_STOPPING_STORE, store);
            case MANUAL -> driver.isEvictedBy(SchedulerType.EVICT_LEADER, store);
          };
      if (applies) {
        causes.add(cause);
      }
    }
    return causes;
  }
}
