package dev.cairn.backup.full;

import dev.cairn.backup.format.Position;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.Snapshot;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.mvcc.record.Lock;
import java.util.NavigableMap;

/// A snapshot of a Region that may be read at the backup ts.
///
/// @param view confirms the reads
/// @param range the part of the Region to back up
/// @param memoryLocks the in-memory locks from just before the snapshot
record RegionSnapshot(
    RegionView view,
    KeyRange range,
    Position position,
    Snapshot data,
    NavigableMap<Key, Lock> memoryLocks)
    implements AutoCloseable {
  @Override
  public void close() {
    data.close();
  }
}
