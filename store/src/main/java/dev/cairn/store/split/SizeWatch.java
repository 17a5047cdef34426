package dev.cairn.store.split;

import dev.cairn.base.env.Clock;
import dev.cairn.raft.log.Entry;
import dev.cairn.store.peer.SplitLimits;
import java.util.List;
import java.util.function.Supplier;

/// When it is worth measuring a leader's Region: at first, after so much was written that it may
/// have become too large, and now and then.
///
/// Thread: the peer's poller.
final class SizeWatch {
  /// After a sixteenth of a part's size was written, a Region may have outgrown its limit by no
  /// more than that.
  private static final int FRACTION = 16;

  private final Clock clock;
  private final Supplier<SplitLimits> limits;
  private boolean known;
  private long measuredNanos;
  private long writtenBytes;
  private boolean measuring;

  SizeWatch(Supplier<SplitLimits> limits, Clock clock) {
    this.clock = clock;
    this.limits = limits;
  }

  /// These were committed.
  void wrote(List<Entry> entries) {
    for (var entry : entries) {
      writtenBytes += entry.data().length;
    }
  }

  /// Whether nothing calls for being measured.
  boolean isKnown() {
    return known && !measuring && writtenBytes < Math.max(1, limits.get().splitBytes() / FRACTION);
  }

  /// Whether to measure now. If so, [#measured] or [#failed] must follow.
  boolean begin() {
    boolean fresh = clock.monotonicNanos() - measuredNanos < limits.get().refresh().toNanos();
    if (measuring || (isKnown() && fresh)) {
      return false;
    }
    measuring = true;
    writtenBytes = 0;
    return true;
  }

  /// The size is known until more is written.
  void measured() {
    measuring = false;
    known = true;
    measuredNanos = clock.monotonicNanos();
  }

  void failed() {
    measuring = false;
    known = false;
  }

  /// The Region's range is another one: what was measured means nothing any more.
  void forget() {
    known = false;
  }
}
