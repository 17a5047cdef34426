package dev.cairn.pd.schedule.scheduler;

/// What a scheduler is doing, or why it does nothing.
public enum SchedulerActivity {
  DISABLED("disabled", "it is not enabled"),
  HALTED("halted", "halt-scheduling is set"),
  PAUSED("paused", "it is paused"),
  OVERRULED("paused", "grant-hot-region-scheduler is enabled"),
  NOT_RUN("pending", "it has not run yet; a new PD leader first waits for most Regions to report"),
  AT_SCHEDULE_LIMIT("pending", "its schedule limit is reached, or PD is on hold after a recovery"),
  AT_STORE_LIMIT(
      "pending", "its operator could not start because of a store limit or another operator"),
  SCHEDULING("scheduling", "its last run started operators"),
  IDLE("normal", "its last run found no move that is both useful and allowed");

  private final String status;
  private final String summary;

  SchedulerActivity(String status, String summary) {
    this.status = status;
    this.summary = summary;
  }

  /// Upstream's name for it.
  public String status() {
    return status;
  }

  /// An explanation for an administrator.
  public String summary() {
    return summary;
  }
}
