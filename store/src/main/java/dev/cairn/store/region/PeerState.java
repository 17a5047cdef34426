package dev.cairn.store.region;

import dev.cairn.engine.replicated.Region;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a store durably knows of a Region that it holds, held, or is about to hold a peer of.
///
/// @param phase where the peer is in its life
/// @param region the Region as of the applied index; for a tombstone, as of the newest epoch whose
///   members this peer got to know
/// @param peerId the id of the peer here
/// @param merge what it is being merged into, or, of a tombstone, was; otherwise null
/// @param absorbed the ids of the Regions that have ended in this one, the last [#ABSORBED_MAX] of
///   them: who holds a peer of one of these holds it in vain
public record PeerState(
    Phase phase, Region region, long peerId, @Nullable MergeState merge, List<Long> absorbed) {
  /// So many ids are remembered.
  public static final int ABSORBED_MAX = 1024;

  /// Where a peer is in its life.
  public enum Phase {
    /// It serves.
    NORMAL,
    /// A snapshot's data is being put in; what is there is to be thrown away, the snapshot applied
    /// again.
    APPLYING,
    /// Its Region is about to become a part of another one, and serves nothing.
    MERGING,
    /// It was removed. Kept, so that late messages do not bring it back to life.
    TOMBSTONE
  }

  public PeerState {
    int from = Math.max(0, absorbed.size() - ABSORBED_MAX);
    absorbed = List.copyOf(absorbed.subList(from, absorbed.size()));
  }

  /// Of a Region that no other has ended in.
  public PeerState(Phase phase, Region region, long peerId) {
    this(phase, region, peerId, null, List.of());
  }

  /// The same peer, serving `now`.
  public PeerState serving(Region now) {
    return new PeerState(Phase.NORMAL, now, peerId, null, absorbed);
  }

  /// Whether the peer has been destroyed.
  public boolean isTombstone() {
    return phase == Phase.TOMBSTONE;
  }
}
