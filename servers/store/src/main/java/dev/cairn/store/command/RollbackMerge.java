package dev.cairn.store.command;

import dev.cairn.base.bytes.FieldReader;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Region;
import dev.cairn.store.region.LocalPeerState;
import java.nio.ByteBuffer;

/// The command that cancels a merge, in the source's log. It is proposed when the target has
/// changed before the merge committed, so that the merge can never commit.
///
/// ```
/// data = commit(8)
/// ```
///
/// Epoch: the version rises by one.
///
/// @param commit the index of the [PrepareMerge] to roll back
public record RollbackMerge(long commit) {
  /// Encodes the log entry data.
  public byte[] encode() {
    return ByteBuffer.allocate(8).putLong(commit).array();
  }

  /// Decodes log entry data.
  public static RollbackMerge decode(ByteBuffer buffer) {
    return new RollbackMerge(new FieldReader("RollbackMerge entry", buffer).readLong());
  }

  /// Whether the peer is in the merge that this command cancels.
  public boolean isApplicable(LocalPeerState state) {
    var merge = state.merge();
    return merge != null && merge.commit() == commit;
  }

  /// Returns the peer's state after the rollback.
  public LocalPeerState apply(LocalPeerState state) {
    var region = state.region();
    var next = new Epoch(region.epoch().confVer(), region.epoch().version() + 1);
    return state.toNormal(new Region(region.id(), region.range(), next, region.peers()));
  }
}
