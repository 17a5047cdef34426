package dev.cairn.store.maintenance;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Engine;
import dev.cairn.store.lifecycle.PeerRemoval;
import dev.cairn.store.region.DataKeys;
import java.util.List;

/// Deletes a range's data whatever Regions it belongs to, because whoever asks knows that nobody
/// will use it again. Blocks on the disk: for the snapshot pool.
///
/// Files that lie wholly inside go at once; a deletion covers the rest. Flushed before it counts as
/// done: the log knows nothing of it, so a crash must not bring any of it back.
public final class RangeDestruction {
  private static final List<ColumnFamily> FAMILIES =
      List.of(ColumnFamily.DEFAULT, ColumnFamily.LOCK, ColumnFamily.WRITE);

  private RangeDestruction() {}

  /// Deletes what lies in `range`, and nothing beside it.
  public static void run(Engine engine, KeyRange range) {
    var keys = DataKeys.encode(range);
    FAMILIES.forEach(family -> engine.deleteFilesIn(family, keys));
    try (var batch = engine.batch()) {
      PeerRemoval.deleteRange(batch, range);
      engine.write(batch);
    }
    engine.flush();
  }
}
