package dev.cairn.tools.replicate;

import dev.cairn.base.bytes.Key;
import dev.cairn.client.feed.FeedReader;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Measures for how long one keyspace has come no closer to a timestamp. The time for which the
/// primary scans its data does not count, since that grows with the data. Not thread-safe.
final class CatchUpTimer {
  private final long timestamp;
  private @Nullable ReplicationState last;
  private long lastNanos;
  private long stalledNanos;

  private record Progress(long checkpoint, @Nullable Key nextKey, long rawCheckpoint) {}

  CatchUpTimer(long timestamp, long nowNanos) {
    this.timestamp = timestamp;
    this.lastNanos = nowNanos;
  }

  /// Takes the keyspace's latest state, and returns the time without progress.
  Duration observe(@Nullable ReplicationState state, long nowNanos) {
    if (state != null && state.hasReached(timestamp)) {
      return Duration.ZERO;
    }
    // An unchanged state does not show that a scan is still running.
    if (state != null && !state.equals(last)) {
      if (last == null || !progress(state).equals(progress(last))) {
        stalledNanos = 0;
      } else if (!isScanning(state)) {
        stalledNanos += nowNanos - lastNanos;
      }
      last = state;
      lastNanos = nowNanos;
    }
    return Duration.ofNanos(stalledNanos + nowNanos - lastNanos);
  }

  private Progress progress(ReplicationState state) {
    return new Progress(
        Math.min(state.checkpoint(), timestamp),
        state.nextKey(),
        Math.min(state.coverage().rawCheckpoint(), timestamp));
  }

  private static boolean isScanning(ReplicationState state) {
    var beat = state.heartbeat();
    return beat != null && beat.obstacle().startsWith(FeedReader.SCANNING);
  }
}
