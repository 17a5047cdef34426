package dev.cairn.pd.scheduler;

/// The configuration of a scheduler that never converges.
///
/// @param limit the maximum number of concurrent operators
public record ShuffleHotRegionConfig(int limit) implements SchedulerConfig {
  public ShuffleHotRegionConfig {
    if (limit < 0) {
      throw new IllegalArgumentException("limit must not be negative");
    }
  }
}
