package dev.cairn.store.split;

import dev.cairn.base.env.Clock;
import dev.cairn.raft.log.Entry;
import dev.cairn.store.peer.SplitLimits;
import java.util.List;
import java.util.function.Supplier;

/// Decides when a leader's Region needs a split check: initially, after enough writes that it may
/// be too large, and periodically.
///
/// Thread: the peer's poller.
final class SplitCheckTrigger {
  private final Clock clock;
  private final Supplier<SplitLimits> limits;
  private boolean known;
  private long measuredNanos;
  private long writtenBytes;
  private boolean measuring;

  SplitCheckTrigger(Supplier<SplitLimits> limits, Clock clock) {
    this.clock = clock;
    this.limits = limits;
  }

  void onCommitted(List<Entry> entries) {
    for (var entry : entries) {
      writtenBytes += entry.data().length;
    }
  }

  /// Whether the last measured size is still accurate enough.
  boolean isSizeKnown() {
    return known && !measuring && writtenBytes < Math.max(1, limits.get().checkDiffBytes());
  }

  /// Returns whether to check now. If so, [#onChecked] or [#onFailed] must follow.
  boolean tryBegin() {
    boolean fresh = clock.monotonicNanos() - measuredNanos < limits.get().refresh().toNanos();
    if (measuring || (isSizeKnown() && fresh)) {
      return false;
    }
    measuring = true;
    // An invalidation during the check must outlast it.
    known = true;
    writtenBytes = 0;
    return true;
  }

  void onChecked() {
    measuring = false;
    measuredNanos = clock.monotonicNanos();
  }

  void onFailed() {
    measuring = false;
    known = false;
  }

  /// Discards the measured size, because the Region's range or data has changed.
  void invalidate() {
    known = false;
  }
}
