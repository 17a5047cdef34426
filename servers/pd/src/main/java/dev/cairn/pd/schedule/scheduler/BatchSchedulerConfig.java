package dev.cairn.pd.schedule.scheduler;

/// The configuration of a scheduler whose only option is the batch size.
///
/// @param batch Maximum number of operators per scheduling run, 1 to 100.
public record BatchSchedulerConfig(int batch) implements SchedulerConfig {
  private static final int MAX = 100;

  public BatchSchedulerConfig {
    if (batch < 1 || batch > MAX) {
      throw new IllegalArgumentException("batch must lie between 1 and " + MAX + ", not " + batch);
    }
  }
}
