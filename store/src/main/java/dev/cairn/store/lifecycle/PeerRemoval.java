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

/// Removes peers and their data. Blocks on the disk: for a pool.
///
/// Order: the tombstone is durable first, then the data goes, and the log last (by the caller); so
/// a crash in between leaves a tombstone with remains, which the next start clears.
public final class PeerRemoval {
  private static final List<ColumnFamily> FAMILIES =
      List.of(ColumnFamily.DEFAULT, ColumnFamily.LOCK, ColumnFamily.WRITE);

  private PeerRemoval() {}

  /// A peer that ends.
  ///
  /// @param region as of the newest description that is known
  /// @param peerId its id
  /// @param hasData whether there is any
  public record Ending(Region region, long peerId, boolean hasData) {}

  /// Removes these peers; durable are the tombstones when this returns.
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

  /// Stages the end of a peer whose Region has become a part of another one. Its data stays, or is
  /// somebody else's to delete: from now on it is none of its own.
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
