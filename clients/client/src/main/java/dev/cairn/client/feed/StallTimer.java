package dev.cairn.client.feed;

import dev.cairn.base.env.Clock;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Measures for how long a reader has waited for its checkpoint to advance, and logs long waits.
final class StallTimer {
  private static final Logger log = LoggerFactory.getLogger(FeedReader.class);
  private static final long STUCK_NANOS = 2_000_000_000L;
  private static final long WARNING_NANOS = 30_000_000_000L;

  private final Clock clock;
  private final Runnable whileStuck;
  private long stuckNanos;
  private long receivedNanos;

  /// @param whileStuck runs every few seconds while the checkpoint does not advance
  StallTimer(Clock clock, Runnable whileStuck) {
    this.clock = clock;
    this.whileStuck = whileStuck;
    this.receivedNanos = clock.monotonicNanos();
  }

  void onAdvanced() {
    stuckNanos = 0;
  }

  /// Empty unless the reader has been stuck for a few seconds.
  Optional<String> obstacle(RangeFeed feed) {
    return stuckNanos < STUCK_NANOS ? Optional.empty() : Optional.of(feed.obstacle());
  }

  /// Runs [RangeFeed#step], and counts the time.
  boolean step(RangeFeed feed, Duration timeout) {
    long start = clock.monotonicNanos();
    boolean hasReceived = feed.step(timeout);
    long before = stuckNanos;
    // A consumer's pauses count, but one long pause is no sign of trouble.
    stuckNanos += Math.min(STUCK_NANOS / 2, start - receivedNanos);
    receivedNanos = clock.monotonicNanos();
    stuckNanos += receivedNanos - start;
    if (stuckNanos / STUCK_NANOS > before / STUCK_NANOS) {
      whileStuck.run();
    }
    if (stuckNanos / WARNING_NANOS > before / WARNING_NANOS) {
      log.warn("a watch is not advancing and keeps trying: {}", feed.obstacle());
    }
    return hasReceived;
  }
}
