package dev.cairn.pd.schedule.checker;

import dev.cairn.base.env.Clock;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;

/// Which checkers are paused. A paused checker starts no operators; running ones finish. As in
/// upstream PD, pauses are kept in memory and end when the leader changes. Not thread-safe.
public final class CheckerPauses {
  private final Clock clock;
  private final Map<CheckerType, Long> untilNanos = new EnumMap<>(CheckerType.class);

  /// No checker is paused at first.
  public CheckerPauses(Clock clock) {
    this.clock = clock;
  }

  /// Pauses the checker for `duration` from now; zero resumes it.
  public void pause(CheckerType type, Duration duration) {
    untilNanos.put(type, clock.monotonicNanos() + duration.toNanos());
  }

  /// Whether the checker is paused now.
  public boolean isPaused(CheckerType type) {
    var until = untilNanos.get(type);
    return until != null && clock.monotonicNanos() - until < 0;
  }
}
