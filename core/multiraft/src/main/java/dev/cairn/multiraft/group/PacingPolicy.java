package dev.cairn.multiraft.group;

import java.time.Duration;

/// Decides how long the [ProposalPacer] pauses after a round with proposals.
@FunctionalInterface
public interface PacingPolicy {
  PacingPolicy NEVER = (_, _) -> 0;

  /// The length of the pause, or 0 for none.
  ///
  /// @param writes the number that the round has proposed, at least 1
  /// @param schedulingDelayNanos how long the poller has recently waited to start a round
  long pauseNanos(int writes, long schedulingDelayNanos);

  /// Pauses only while threads wait for a core and several writers are active. The pause is a
  /// multiple of the scheduling delay, which a write meets at each of its steps anyway.
  record Adaptive(Duration pauseMax) implements PacingPolicy {
    /// A shorter delay is only the cost of waking a thread.
    private static final long DELAY_NANOS_MIN = 100_000;

    private static final int WRITES_MIN = 4;
    private static final int DELAYS_PER_PAUSE_MAX = 20;

    @Override
    public long pauseNanos(int writes, long schedulingDelayNanos) {
      if (writes < WRITES_MIN || schedulingDelayNanos < DELAY_NANOS_MIN) {
        return 0;
      }
      return Math.min(
          schedulingDelayNanos * Math.min(writes, DELAYS_PER_PAUSE_MAX), pauseMax.toNanos());
    }
  }
}
