package dev.cairn.pd.metadata.raft;

import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.multiraft.group.Group;

/// Compacts the Raft log. Drops entries whose changes are flushed, but retains the newest so that a
/// lagging member can catch up without a snapshot.
///
/// Thread: the group's poller.
final class MetaLogCompactor {
  private static final int CHECK_INTERVAL_TICKS = 100;

  /// After a crash, a member answers greetings from its flushed metadata. So this bounds the age of
  /// a restored copy of another member that it fails to recognize.
  private static final int FLUSH_INTERVAL_TICKS = 6 * CHECK_INTERVAL_TICKS;

  private static final long RETAINED_ENTRIES = 10_000;
  private static final long RETAINED_BYTES_MAX = 32L << 20;
  private static final long DROPPED_ENTRIES_MIN = 1_000;

  private final ReplicaStorage storage;
  private final RaftLog log;
  private final MetaSnapshotManager snapshots;
  private int ticks;

  MetaLogCompactor(ReplicaStorage storage, RaftLog log, MetaSnapshotManager snapshots) {
    this.storage = storage;
    this.log = log;
    this.snapshots = snapshots;
  }

  void tick(Group group) {
    ticks++;
    if (ticks % CHECK_INTERVAL_TICKS != 0) {
      return;
    }
    if (ticks % FLUSH_INTERVAL_TICKS == 0) {
      snapshots.scheduleFlush();
    }
    long id = group.id();
    long retained = log.sizeBytes(id) > RETAINED_BYTES_MAX ? 0 : RETAINED_ENTRIES;
    long target = group.applied() - retained;
    if (target - log.truncatedIndex(id) < DROPPED_ENTRIES_MIN) {
      return;
    }
    long durable = storage.durableAppliedIndex();
    long index = Math.min(target, durable);
    if (index > log.truncatedIndex(id)) {
      group.truncateLog(index, log.term(id, index));
    }
    if (durable < target) {
      snapshots.scheduleFlush();
    }
  }
}
