package dev.cairn.raft.read;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.LongConsumer;

/// The read index requests that a follower has forwarded to its leader. Messages can be lost, so a
/// request expires after one to two periods.
public final class ForwardedReads {
  /// The maximum number of pending reads.
  public static final int MAX = 16_384;

  private Set<Long> currentPeriod = new LinkedHashSet<>();
  private Set<Long> previousPeriod = new LinkedHashSet<>();
  private int ticks;

  /// Adds a read. Returns false if the limit is reached or the id is already pending.
  public boolean add(long id) {
    return currentPeriod.size() + previousPeriod.size() < MAX
        && !previousPeriod.contains(id)
        && currentPeriod.add(id);
  }

  /// Removes a read. Returns whether it was pending.
  public boolean remove(long id) {
    return currentPeriod.remove(id) || previousPeriod.remove(id);
  }

  /// Advances one tick. At the end of a period, drops the reads that were pending at its start.
  public void tick(int period, LongConsumer dropped) {
    if (currentPeriod.isEmpty() && previousPeriod.isEmpty()) {
      ticks = 0;
    } else if (++ticks >= period) {
      ticks = 0;
      previousPeriod.forEach(dropped::accept);
      previousPeriod = currentPeriod;
      currentPeriod = new LinkedHashSet<>();
    }
  }

  /// Drops all pending reads.
  public void drain(LongConsumer dropped) {
    previousPeriod.forEach(dropped::accept);
    currentPeriod.forEach(dropped::accept);
    previousPeriod.clear();
    currentPeriod.clear();
  }
}
