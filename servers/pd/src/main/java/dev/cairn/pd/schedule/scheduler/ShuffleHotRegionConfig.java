package dev.cairn.pd.schedule.scheduler;

/// The configuration of a scheduler that never converges.
///
/// @param limit Maximum number of hot Regions that are moved at once.
public record ShuffleHotRegionConfig(int limit) implements SchedulerConfig {
  public ShuffleHotRegionConfig {
    if (limit < 0) {
      throw new IllegalArgumentException("limit must not be negative");
    }
  }
}
