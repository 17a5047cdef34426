package dev.cairn.store.split;

import dev.cairn.base.config.Settings;
import dev.cairn.base.env.Clock;
import dev.cairn.raft.log.Entry;
import dev.cairn.store.config.CoprocessorSettings;
import dev.cairn.store.config.RaftstoreSettings;
import java.util.List;

/// Decides when a leader's Region needs a split check: initially, after enough writes that it may
/// be too large, and periodically.
///
/// Thread: the peer's poller.
final class SplitCheckTrigger {
  private final Clock clock;
  private final Settings settings;
  private boolean known;
  private long measuredNanos;
  private long writtenBytes;
  private boolean measuring;

  SplitCheckTrigger(Settings settings, Clock clock) {
    this.clock = clock;
    this.settings = settings;
  }

  void onCommitted(List<Entry> entries) {
    for (var entry : entries) {
      writtenBytes += entry.data().length;
    }
  }

  /// Whether the last measured size is still accurate enough.
  boolean isSizeKnown() {
    var raftstore = settings.get(RaftstoreSettings.class);
    return known
        && !measuring
        && writtenBytes < raftstore.splitCheckDiffBytes(settings.get(CoprocessorSettings.class));
  }

  /// Returns whether to check now. If so, [#onChecked] or [#onFailed] must follow.
  boolean tryBegin() {
    var refresh = settings.get(RaftstoreSettings.class).regionSizeRefreshInterval();
    boolean fresh = clock.monotonicNanos() - measuredNanos < refresh.toNanos();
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
