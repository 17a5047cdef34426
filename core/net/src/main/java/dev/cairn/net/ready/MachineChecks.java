package dev.cairn.net.ready;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.cairn.base.env.SystemProcess;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.util.List;
import java.util.Map;

/// The readiness checks for resource exhaustion: `file-descriptors` and `heap`.
///
/// CPU load is not checked: a busy server is still ready.
public final class MachineChecks {
  private static final int FULL_PERCENT = 95;
  private static final int CONCURRENT_USABLE_PERCENT = 90;

  private MachineChecks() {}

  /// Both checks.
  public static List<ReadyCheck> all() {
    return List.of(
        new NamedCheck(
            "file-descriptors",
            Subsystem.RESOURCES,
            ReadinessLevel.FULL,
            MachineChecks::checkFileDescriptors),
        new NamedCheck("heap", Subsystem.RESOURCES, ReadinessLevel.FULL, MachineChecks::checkHeap));
  }

  private static CheckResult checkFileDescriptors() {
    if (!(ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix)) {
      return CheckResult.READY;
    }
    long open = SystemProcess.openDescriptors().orElseGet(unix::getOpenFileDescriptorCount);
    long max = unix.getMaxFileDescriptorCount();
    return CheckResult.unless(
        isFull(open, max)
            ? "%d of %d file descriptors are in use; raise the limit (ulimit -n)"
                .formatted(open, max)
            : "",
        Map.of("open", open, "max", max));
  }

  /// Checks heap usage after GC. Surviving objects end up in the old generation, which may be much
  /// smaller than the heap. The generations of a concurrent collector share the whole heap, and it
  /// needs a part of that to copy objects.
  private static CheckResult checkHeap() {
    long used = 0;
    long max = 0;
    boolean isConcurrent = false;
    for (var pool : ManagementFactory.getMemoryPoolMXBeans()) {
      var afterGc = pool.getType() == MemoryType.HEAP ? pool.getCollectionUsage() : null;
      if (afterGc != null && afterGc.getMax() > max) {
        used = afterGc.getUsed();
        max = afterGc.getMax();
        isConcurrent = pool.getName().startsWith("Shenandoah") || pool.getName().startsWith("ZGC");
      } else if (afterGc != null && isConcurrent) {
        used += afterGc.getUsed();
      }
    }
    if (isConcurrent) {
      max = max / 100 * CONCURRENT_USABLE_PERCENT;
    }
    return CheckResult.unless(
        max > 0 && isFull(used, max)
            ? "%d of %d MiB for long-lived objects are in use after GC; give the process more memory"
                .formatted(used >> 20, max >> 20)
            : "",
        Map.of("used_bytes", used, "max_bytes", max));
  }

  private static boolean isFull(long used, long max) {
    return used > max / 100 * FULL_PERCENT;
  }
}
