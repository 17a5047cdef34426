package dev.cairn.pd.config;

import dev.cairn.base.config.Default;
import java.time.Duration;

/// The threshold at which a store counts as overloaded.
///
/// @param enable Whether this measure can mark a store as overloaded.
/// @param above Highest acceptable value: milliseconds for latency, percent for CPU and memory. At
///   least 1.
/// @param duration How long the value must stay higher without interruption.
public record Trigger(
    @Default("true") boolean enable, @Default("95") int above, @Default("1m") Duration duration) {
  public Trigger {
    if (above < 1) {
      throw new IllegalArgumentException("above must be at least 1, not " + above);
    }
  }
}
