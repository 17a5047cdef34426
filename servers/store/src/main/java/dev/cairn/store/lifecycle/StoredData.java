package dev.cairn.store.lifecycle;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Engine;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.multiraft.group.StoredEntries;
import dev.cairn.raft.log.EntryKind;
import dev.cairn.store.command.LogEntryCodec;
import dev.cairn.store.region.DataReads;
import dev.cairn.store.region.LocalStateStorage;
import java.util.List;

/// Checks whether a store that has not started yet holds any client data.
public final class StoredData {
  private static final long READ_BATCH_BYTES = 1L << 20;

  private StoredData() {}

  /// Whether there is data in the engine, in an unapplied log entry, or in an interrupted snapshot.
  public static boolean exists(Engine engine, RaftLog log) {
    var reads = new DataReads(engine);
    for (var family : List.of(ColumnFamily.DEFAULT, ColumnFamily.LOCK, ColumnFamily.WRITE)) {
      try (var cursor = reads.cursor(family, KeyRange.ALL)) {
        if (cursor.seekToFirst()) {
          return true;
        }
      }
    }
    for (var state : LocalStateStorage.allPeers(engine)) {
      boolean pending =
          switch (state.phase()) {
            case APPLYING -> true;
            case NORMAL, MERGING -> hasUnappliedWrites(engine, log, state.region().id());
            case TOMBSTONE -> false;
          };
      if (pending) {
        return true;
      }
    }
    return false;
  }

  private static boolean hasUnappliedWrites(Engine engine, RaftLog log, long region) {
    long applied = LocalStateStorage.applied(engine, region).index();
    long next = Math.max(applied, log.truncatedIndex(region)) + 1;
    long end = log.lastIndex(region) + 1;
    while (next < end) {
      for (var entry : log.entries(region, next, end, READ_BATCH_BYTES)) {
        if (LogEntryCodec.isWrites(entry.data())
            || (StoredEntries.kind(entry) == EntryKind.NORMAL
                && LogEntryCodec.ingestOf(entry.data()) != null)) {
          return true;
        }
        next = entry.index() + 1;
      }
    }
    return false;
  }
}
