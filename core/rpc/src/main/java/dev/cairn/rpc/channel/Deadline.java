package dev.cairn.rpc.channel;

import dev.cairn.base.env.Clock;
import java.time.Duration;

/// A point in monotonic time at which an operation times out. Immutable.
public final class Deadline {
  private final Clock clock;
  private final long atNanos;

  private Deadline(Clock clock, long atNanos) {
    this.clock = clock;
    this.atNanos = atNanos;
  }

  /// The deadline `timeout` from now.
  public static Deadline in(Duration timeout, Clock clock) {
    return new Deadline(clock, clock.monotonicNanos() + timeout.toNanos());
  }

  /// Time left, zero once it has passed.
  public Duration remaining() {
    return Duration.ofNanos(Math.max(0, atNanos - clock.monotonicNanos()));
  }

  /// Whether it has passed.
  public boolean expired() {
    return atNanos - clock.monotonicNanos() <= 0;
  }

  /// The time left, capped at `limit`.
  public Duration remainingAtMost(Duration limit) {
    Duration left = remaining();
    return left.compareTo(limit) < 0 ? left : limit;
  }
}
