package dev.cairn.gateway.storage;

import dev.cairn.gateway.mapping.Reading;
import java.time.Duration;
import java.time.Instant;

/// Deletes old history and kept messages, by the cluster's time. A TTL could not, on a cluster with
/// API V1 and transactions. Thread-safe.
public record Retention(Duration period, KeptLimits kept, GatewayClock clock) {
  private static final int PASSES_PER_PERIOD = 100;

  /// Where the history begins.
  public Instant oldest() {
    return clock.earliest().minus(period);
  }

  /// Makes one pass. The clock must be known.
  public void apply(DeviceStore store) {
    kept.apply(store.kept(), clock.earliest());
    long oldest = Reading.toNanos(oldest());
    store.devices().forEach(device -> store.deleteBefore(device, oldest));
  }

  /// The size limit cannot wait for the next pass.
  void afterKeeping(DeviceStore store, long bytes) {
    kept.add(bytes);
    if (kept.isExceeded()) {
      kept.apply(store.kept(), clock.earliest());
    }
  }

  /// The pause between passes: from a second to ten minutes.
  public Duration pause() {
    long seconds = Math.min(period.toSeconds(), kept.maxAge().toSeconds());
    return Duration.ofSeconds(Math.clamp(seconds / PASSES_PER_PERIOD, 1, 600));
  }
}
