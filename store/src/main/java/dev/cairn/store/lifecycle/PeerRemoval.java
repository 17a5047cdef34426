package dev.cairn.store.lifecycle;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Engine;
import dev.cairn.engine.WriteBatch;
import dev.cairn.engine.replicated.Region;
import dev.cairn.store.region.DataKeys;
import dev.cairn.store.region.LocalStates;
import dev.cairn.store.region.MergeState;
import dev.cairn.store.region.PeerState;
import java.util.List;

/// Deletes peers and their data. Blocks on the disk, so it runs on a pool.
///
/// The tombstone is made durable first, then the data is deleted, and the caller deletes the log
/// last. A crash in between leaves a tombstone with leftover data, which the next start deletes.
public final class PeerRemoval {
  private static final List<ColumnFamily> FAMILIES =
      List.of(ColumnFamily.DEFAULT, ColumnFamily.LOCK, ColumnFamily.WRITE);

  private PeerRemoval() {}

  /// A peer to destroy.
  ///
  /// @param region its Region at the newest known epoch
  public record Ending(Region region, long peerId, boolean hasData) {}

  /// Destroys the peers. Their tombstones are durable when this returns.
  public static void remove(Engine engine, List<Ending> endings) {
    try (var batch = engine.batch()) {
      for (var one : endings) {
        var tombstone = new PeerState(PeerState.Phase.TOMBSTONE, one.region(), one.peerId());
        LocalStates.putPeer(batch, tombstone);
      }
      engine.write(batch);
    }
    engine.flush();
    try (var batch = engine.batch()) {
      for (var one : endings) {
        if (one.hasData()) {
          for (var family : FAMILIES) {
            engine.deleteFilesIn(family, DataKeys.encode(one.region().range()));
          }
          deleteRange(batch, one.region().range());
        }
        LocalStates.deleteApplied(batch, one.region().id());
      }
      engine.write(batch);
    }
  }

  /// Stages the tombstone of a peer whose Region was merged into `target`. Its data is left alone,
  /// since it now belongs to the target.
  public static void putMerged(WriteBatch batch, PeerState gone, Region target) {
    var merge = new MergeState(target, 0, 0);
    LocalStates.putPeer(
        batch,
        new PeerState(PeerState.Phase.TOMBSTONE, gone.region(), gone.peerId(), merge, List.of()));
    LocalStates.deleteApplied(batch, gone.region().id());
  }

  /// Stages the deletion of all data in `range`.
  public static void deleteRange(WriteBatch batch, KeyRange range) {
    var keys = DataKeys.encode(range);
    for (var family : FAMILIES) {
      batch.deleteRange(family, keys);
    }
  }
}
