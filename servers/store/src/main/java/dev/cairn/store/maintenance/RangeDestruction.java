package dev.cairn.store.maintenance;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Engine;
import dev.cairn.store.lifecycle.PeerRemoval;
import dev.cairn.store.region.DataKeys;
import java.util.List;

/// Deletes a key range across Regions and bypassing Raft, in a cluster below format level 4. Blocks
/// on the disk, so it runs on the background pool.
///
/// Files entirely inside the range are dropped, and a range deletion covers the rest. The engine is
/// then flushed, since the Raft log cannot replay the deletion after a crash.
public final class RangeDestruction {
  static final List<ColumnFamily> FAMILIES =
      List.of(ColumnFamily.DEFAULT, ColumnFamily.LOCK, ColumnFamily.WRITE);

  private RangeDestruction() {}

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
