package dev.cairn.multiraft.group;

import java.time.Duration;
import java.util.function.LongSupplier;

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
  /// multiple of the scheduling delay, which a write meets at each of its steps anyway. It is
  /// longer while the cores stay busy all the same.
  ///
  /// @param affordableNanos see [AffordablePause]
  record Adaptive(Duration pauseMax, LongSupplier affordableNanos) implements PacingPolicy {
    /// A shorter delay is only the cost of waking a thread.
    private static final long DELAY_NANOS_MIN = 100_000;

    private static final int WRITES_MIN = 4;
    private static final int DELAYS_PER_PAUSE_MAX = 20;
    private static final long SHORT_PAUSE_NANOS_MAX = 10_000_000;

    /// Each write allows this much of a long pause. A few writers would gain little, also if other
    /// work keeps the cores busy.
    private static final long NANOS_PER_WRITE = 1_000_000;

    /// Or this many scheduling delays, if that is more. A slow store has few writes in a round.
    private static final int DELAYS_PER_WRITE = 5;

    @Override
    public long pauseNanos(int writes, long schedulingDelayNanos) {
      if (writes < WRITES_MIN || schedulingDelayNanos < DELAY_NANOS_MIN) {
        return 0;
      }
      long delays = schedulingDelayNanos * Math.min(writes, DELAYS_PER_PAUSE_MAX);
      long shortPause = Math.min(delays, SHORT_PAUSE_NANOS_MAX);
      long perWrite = Math.max(NANOS_PER_WRITE, DELAYS_PER_WRITE * schedulingDelayNanos);
      long longPause = Math.min(affordableNanos.getAsLong(), writes * perWrite);
      return Math.min(Math.max(shortPause, longPause), pauseMax.toNanos());
    }
  }
}
