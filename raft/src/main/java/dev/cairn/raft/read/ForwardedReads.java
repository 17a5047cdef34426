package dev.cairn.raft.read;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.LongConsumer;

/// The read index requests that a follower has forwarded to its leader. Messages can be lost, so a
/// request expires after one to two periods.
public final class ForwardedReads {
  /// The maximum number of pending reads.
  public static final int MAX = 16_384;

  private Set<Long> young = new LinkedHashSet<>();
  private Set<Long> old = new LinkedHashSet<>();
  private int ticks;

  /// Adds a read. Returns false if the limit is reached or the id is already pending.
  public boolean add(long id) {
    return young.size() + old.size() < MAX && !old.contains(id) && young.add(id);
  }

  /// Removes a read. Returns whether it was pending.
  public boolean remove(long id) {
    return young.remove(id) || old.remove(id);
  }

  /// Advances one tick. At the end of a period, drops the reads that were pending at its start.
  public void tick(int period, LongConsumer dropped) {
    if (young.isEmpty() && old.isEmpty()) {
      ticks = 0;
    } else if (++ticks >= period) {
      ticks = 0;
      old.forEach(dropped::accept);
      old = young;
      young = new LinkedHashSet<>();
    }
  }

  /// Drops all pending reads.
  public void drain(LongConsumer dropped) {
    old.forEach(dropped::accept);
    young.forEach(dropped::accept);
    old.clear();
    young.clear();
  }
}
