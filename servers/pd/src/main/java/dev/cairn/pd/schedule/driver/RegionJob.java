package dev.cairn.pd.schedule.driver;

import dev.cairn.pd.schedule.operator.ScheduleCommand;
import java.util.List;

/// A client request over several Regions, which [RegionJobRunner] runs in rounds. A round tries
/// each Region once.
///
/// Not thread-safe.
public sealed interface RegionJob permits SplitJob, ScatterJob {
  /// Updates the progress and starts the operators that can start. Returns the commands to send.
  List<ScheduleCommand> advance();

  boolean isDone();

  /// Whether this round still has operators to wait for.
  boolean isRoundInProgress();

  /// Starts a new round, in which failed Regions are retried.
  void newRound();

  /// The finished percentage.
  int finishedPercentage();
}
