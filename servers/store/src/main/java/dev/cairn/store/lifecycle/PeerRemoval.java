package dev.cairn.store.lifecycle;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Engine;
import dev.cairn.engine.WriteBatch;
import dev.cairn.engine.replicated.Region;
import dev.cairn.store.region.DataKeys;
import dev.cairn.store.region.LocalPeerState;
import dev.cairn.store.region.LocalStateStorage;
import dev.cairn.store.region.MergeState;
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
  public record Target(Region region, long peerId, boolean hasData) {}

  /// Destroys the peers. Their tombstones are durable when this returns.
  public static void remove(Engine engine, List<Target> targets) {
    try (var batch = engine.batch()) {
      for (var peer : targets) {
        var tombstone =
            new LocalPeerState(LocalPeerState.Phase.TOMBSTONE, peer.region(), peer.peerId());
        LocalStateStorage.putPeer(batch, tombstone);
      }
      engine.write(batch);
    }
    engine.flush();
    try (var batch = engine.batch()) {
      for (var peer : targets) {
        if (peer.hasData()) {
          for (var family : FAMILIES) {
            engine.deleteFilesIn(family, DataKeys.encode(peer.region().range()));
          }
          deleteRange(batch, peer.region().range());
        }
        LocalStateStorage.deleteApplied(batch, peer.region().id());
      }
      engine.write(batch);
    }
  }

  /// Stages the tombstone of a peer whose Region was merged into `target`. Its data is left alone,
  /// since it now belongs to the target.
  public static void stageMergedTombstone(WriteBatch batch, LocalPeerState source, Region target) {
    var merge = new MergeState(target, 0, 0);
    LocalStateStorage.putPeer(
        batch,
        new LocalPeerState(
            LocalPeerState.Phase.TOMBSTONE, source.region(), source.peerId(), merge, List.of()));
    LocalStateStorage.deleteApplied(batch, source.region().id());
  }

  /// Stages the deletion of all data in `range`.
  public static void deleteRange(WriteBatch batch, KeyRange range) {
    var keys = DataKeys.encode(range);
    for (var family : FAMILIES) {
      batch.deleteRange(family, keys);
    }
  }
}
