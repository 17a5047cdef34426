package dev.cairn.pd.replica;

import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.multiraft.group.Group;

/// Compacts the Raft log. Drops entries whose changes are flushed, but retains the newest so that a
/// lagging member can catch up without a snapshot.
///
/// Thread: the group's poller.
final class LogKeeper {
  private static final int TICKS = 100;
  private static final long KEPT_ENTRIES = 10_000;
  private static final long KEPT_BYTES = 32L << 20;
  private static final long DROPPED_ENTRIES_MIN = 1_000;

  private final Memory memory;
  private final RaftLog log;
  private final Snapshots snapshots;
  private int ticks;

  LogKeeper(Memory memory, RaftLog log, Snapshots snapshots) {
    this.memory = memory;
    this.log = log;
    this.snapshots = snapshots;
  }

  void tick(Group group) {
    ticks++;
    if (ticks % TICKS != 0) {
      return;
    }
    long id = group.id();
    long kept = log.sizeBytes(id) > KEPT_BYTES ? 0 : KEPT_ENTRIES;
    long wanted = group.applied() - kept;
    if (wanted - log.truncatedIndex(id) < DROPPED_ENTRIES_MIN) {
      return;
    }
    long durable = memory.appliedDurably();
    long index = Math.min(wanted, durable);
    if (index > log.truncatedIndex(id)) {
      group.truncateLog(index, log.term(id, index));
    }
    if (durable < wanted) {
      snapshots.flush();
    }
  }
}
