package dev.cairn.net.status;

import com.sun.management.GarbageCollectionNotificationInfo;
import java.lang.management.ManagementFactory;
import java.util.Set;
import javax.management.Notification;
import javax.management.NotificationEmitter;
import javax.management.openmbean.CompositeData;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Counts the collections that threads had to wait for, because a concurrent collector did not free
/// memory as fast as they allocated it. One per JVM; thread-safe.
final class AllocationStalls {
  private static final Logger log = LoggerFactory.getLogger(AllocationStalls.class);
  private static final long LOG_INTERVAL_MILLIS = 60_000;

  /// As Shenandoah and ZGC name them.
  private static final Set<String> CAUSES =
      Set.of(
          "Allocation Failure",
          "Allocation Failure During Evacuation",
          "Humongous Allocation Failure",
          "Allocation Stall");

  static final AllocationStalls OF_PROCESS = listen();

  private long count;
  private long nextLogMillis;

  private AllocationStalls() {}

  private static AllocationStalls listen() {
    var stalls = new AllocationStalls();
    for (var collector : ManagementFactory.getGarbageCollectorMXBeans()) {
      // Only concurrent collectors report cycles apart from pauses.
      if (collector.getName().endsWith(" Cycles")
          && collector instanceof NotificationEmitter emitter) {
        emitter.addNotificationListener((event, _) -> stalls.onCycle(event), null, null);
      }
    }
    return stalls;
  }

  private synchronized void onCycle(Notification event) {
    var cycle = GarbageCollectionNotificationInfo.from((CompositeData) event.getUserData());
    if (!CAUSES.contains(cycle.getGcCause())) {
      return;
    }
    count++;
    var times = cycle.getGcInfo();
    if (times.getEndTime() >= nextLogMillis) {
      nextLogMillis = times.getEndTime() + LOG_INTERVAL_MILLIS;
      log.atWarn()
          .addKeyValue("duration_ms", times.getDuration())
          .addKeyValue("total", count)
          .log(
              "threads waited for the JVM's garbage collector; if this repeats, give the process more memory or cores");
    }
  }

  synchronized long count() {
    return count;
  }
}
