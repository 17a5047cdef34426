package dev.cairn.pd.health;

import java.time.Duration;

/// The threshold at which a store counts as overloaded.
///
/// @param enable whether the trigger is active
/// @param above the highest acceptable value, in percent or milliseconds
/// @param duration how long the value must stay above that continuously
public record Trigger(boolean enable, int above, Duration duration) {
  public Trigger {
    if (above < 1) {
      throw new IllegalArgumentException("above must be at least 1, not " + above);
    }
  }
}
