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
  private static final String PENDING = "pending_compaction_bytes";
  private static final int PER_MILLE = 1_000;
  private static final long BACKOFF_MILLIS = 500;

  private record Verdict(int refusedPerMille, String reason) {}

  private static final Verdict FINE = new Verdict(0, "");

  private final Supplier<FlowLimits> limits;
  private final Dice dice;
  private volatile Verdict verdict = FINE;

  /// Starts by accepting all writes. `limits` may change at any time.
  public FlowControl(Supplier<FlowLimits> limits, Dice dice) {
    this.limits = limits;
    this.dice = dice;
  }

  /// Whether flow control is enabled and needs engine statistics.
  public boolean isOn() {
    return !limits.get().equals(FlowLimits.OFF);
  }

  /// Updates the rejection rate from [dev.cairn.engine.Engine#statistics].
  public void seen(Map<String, Long> engine) {
    var allowed = limits.get();
    for (var number : engine.entrySet()) {
      if (number.getKey().startsWith(L0_FILES) && number.getValue() >= allowed.l0FilesMax()) {
        verdict =
            new Verdict(
                PER_MILLE, "engine has " + number.getValue() + " L0 files awaiting compaction");
        return;
      }
    }
    long pending = engine.getOrDefault(PENDING, 0L);
    long soft = allowed.pendingSoftBytes();
    if (pending < soft) {
      verdict = FINE;
      return;
    }
    long span = allowed.pendingHardBytes() - soft;
    double share = span == 0 ? 1 : Math.min(1, (double) (pending - soft) / span);
    verdict =
        new Verdict(
            (int) (share * PER_MILLE), "engine has " + pending + " pending compaction bytes");
  }

  /// Why writes are currently throttled; empty if they are not.
  public String trouble() {
    return verdict.reason;
  }

  /// Returns the error for a rejected write, or null to accept it.
  public @Nullable RegionError refuse() {
    var now = verdict;
    return now.refusedPerMille > 0 && dice.nextInt(PER_MILLE) < now.refusedPerMille
        ? new RegionError.ServerBusy(now.reason, BACKOFF_MILLIS)
        : null;
  }
}
