package dev.cairn.pd.schedule.driver;

import dev.cairn.pd.schedule.operator.ScheduleCommand;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;

/// A job that scatters Regions as one group. It is done once every Region is in place or has a
/// scatter operator.
///
/// Not thread-safe.
public final class ScatterJob implements RegionJob {
  private final PlacementDriver driver;
  private final String group;
  private final LinkedHashSet<Long> remaining;
  private final int total;
  private boolean triedThisRound;

  /// Creates a job for `regions`, which may contain duplicates.
  public ScatterJob(PlacementDriver driver, Collection<Long> regions, String group) {
    this.driver = driver;
    this.group = group;
    this.remaining = new LinkedHashSet<>(regions);
    this.total = remaining.size();
  }

  @Override
  public List<ScheduleCommand> advance() {
    var commands = new ArrayList<ScheduleCommand>();
    if (!triedThisRound) {
      triedThisRound = true;
      remaining.removeIf(region -> tryScatter(region, commands));
    }
    return commands;
  }

  private boolean tryScatter(long region, List<ScheduleCommand> commands) {
    if (!(driver.scatter(region, group) instanceof OperatorRequestResult.Accepted(var command))) {
      return false;
    }
    if (command != null) {
      commands.add(command);
    }
    return true;
  }

  @Override
  public boolean isDone() {
    return remaining.isEmpty();
  }

  @Override
  public boolean isRoundInProgress() {
    return false;
  }

  @Override
  public void newRound() {
    triedThisRound = false;
  }

  @Override
  public int finishedPercentage() {
    return total == 0 ? 0 : 100 - remaining.size() * 100 / total;
  }

  /// The Regions that have not been scattered so far.
  public List<Long> failed() {
    return List.copyOf(remaining);
  }
}
