package dev.cairn.store.flow;

import dev.cairn.base.env.Dice;
import dev.cairn.engine.replicated.RegionError;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Rejects writes before an engine write stall can block the apply threads. It rejects all writes
/// while there are too many L0 files, and a growing share as pending compaction bytes rise from the
/// soft limit to the hard limit.
///
/// Thread-safe.
public final class FlowControl {
  private static final String L0_FILES = "level0_files.";
  private static final String PENDING_COMPACTION_BYTES = "pending_compaction_bytes";
  private static final int PER_MILLE = 1_000;
  private static final long BACKOFF_MILLIS = 500;

  private record Throttle(int rejectedPerMille, String reason) {}

  private static final Throttle UNTHROTTLED = new Throttle(0, "");

  private final Supplier<FlowLimits> limits;
  private final Dice random;
  private volatile Throttle throttle = UNTHROTTLED;

  /// Starts by accepting all writes. `limits` may change at any time.
  public FlowControl(Supplier<FlowLimits> limits, Dice random) {
    this.limits = limits;
    this.random = random;
  }

  /// Whether flow control is enabled and needs engine statistics.
  public boolean isEnabled() {
    return !limits.get().equals(FlowLimits.OFF);
  }

  /// Updates the rejection rate from [dev.cairn.engine.Engine#statistics].
  public void update(Map<String, Long> statistics) {
    var currentLimits = limits.get();
    for (var statistic : statistics.entrySet()) {
      if (statistic.getKey().startsWith(L0_FILES)
          && statistic.getValue() >= currentLimits.l0FilesMax()) {
        throttle =
            new Throttle(
                PER_MILLE, "engine has " + statistic.getValue() + " L0 files awaiting compaction");
        return;
      }
    }
    long pending = statistics.getOrDefault(PENDING_COMPACTION_BYTES, 0L);
    long soft = currentLimits.pendingSoftBytes();
    if (pending < soft) {
      throttle = UNTHROTTLED;
      return;
    }
    long span = currentLimits.pendingHardBytes() - soft;
    double share = span == 0 ? 1 : Math.min(1, (double) (pending - soft) / span);
    throttle =
        new Throttle(
            (int) (share * PER_MILLE), "engine has " + pending + " pending compaction bytes");
  }

  /// Why writes are currently throttled; empty if they are not.
  public String throttleReason() {
    return throttle.reason;
  }

  /// Returns the error for a rejected write, or null to accept it.
  public @Nullable RegionError checkWrite() {
    var current = throttle;
    return current.rejectedPerMille > 0 && random.nextInt(PER_MILLE) < current.rejectedPerMille
        ? new RegionError.ServerBusy(current.reason, BACKOFF_MILLIS)
        : null;
  }
}
