package dev.cairn.server.feature.feed;

import dev.cairn.base.config.ByteSize;
import dev.cairn.base.config.Default;
import dev.cairn.cdc.FeedLimits;
import dev.cairn.server.memory.MemoryPlan;
import java.time.Duration;

/// The `[change-feed]` section.
///
/// @param memoryQuota Memory for the writes and messages of change feeds; 0 means an eighth of the
///   Java heap, otherwise at least 1MiB. Beyond it, subscriptions end and their clients resume.
/// @param interval How often changes and resolved timestamps are sent. From 10ms to 1s.
public record FeedSettings(
    @Default("0B") ByteSize memoryQuota, @Default("50ms") Duration interval) {
  public FeedSettings {
    if (memoryQuota.bytes() != 0 && memoryQuota.bytes() < 1 << 20) {
      throw new IllegalArgumentException("memory-quota must be 0 or at least 1MiB");
    }
    if (interval.compareTo(Duration.ofMillis(10)) < 0
        || interval.compareTo(Duration.ofSeconds(1)) > 0) {
      throw new IllegalArgumentException("interval must be from 10ms to 1s");
    }
  }

  /// These settings for a store with the given memory.
  FeedLimits limits(MemoryPlan memory) {
    return new FeedLimits(
        memoryQuota.bytes() == 0 ? memory.heap() / 8 : memoryQuota.bytes(),
        memory.direct() / 8,
        interval);
  }
}
