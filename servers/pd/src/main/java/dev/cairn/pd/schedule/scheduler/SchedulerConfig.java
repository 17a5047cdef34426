package dev.cairn.pd.schedule.scheduler;

/// The options common to all schedulers, with defaults for those that do not expose them.
public interface SchedulerConfig {
  /// The maximum number of operators per scheduling run.
  default int batch() {
    return 1;
  }
}
