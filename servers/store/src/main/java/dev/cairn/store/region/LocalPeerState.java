package dev.cairn.store.region;

import dev.cairn.engine.replicated.Region;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The persisted state of a current, former or initializing peer on this store (TiKV's
/// `RegionLocalState`).
///
/// @param region the Region as of the applied index; for a tombstone, as of the newest epoch whose
///   membership this peer learned
/// @param peerId the id of the local peer
/// @param merge the merge that this Region is, or for a tombstone was, the source of; otherwise
///   null
/// @param mergedSources the ids of the last [#MERGED_SOURCES_MAX] Regions merged into this one; any
///   remaining peer of those is stale
public record LocalPeerState(
    Phase phase, Region region, long peerId, @Nullable MergeState merge, List<Long> mergedSources) {
  /// How many merged source ids are retained.
  public static final int MERGED_SOURCES_MAX = 1024;

  /// The peer's lifecycle phase.
  public enum Phase {
    /// The peer serves requests.
    NORMAL,
    /// A snapshot is being applied. After a restart the partial data is discarded and the snapshot
    /// applied again.
    APPLYING,
    /// The Region is the source of a merge and serves no requests.
    MERGING,
    /// The peer was destroyed. The record stops late messages from recreating it.
    TOMBSTONE
  }

  public LocalPeerState {
    int from = Math.max(0, mergedSources.size() - MERGED_SOURCES_MAX);
    mergedSources = List.copyOf(mergedSources.subList(from, mergedSources.size()));
  }

  /// Creates a state with no merge history.
  public LocalPeerState(Phase phase, Region region, long peerId) {
    this(phase, region, peerId, null, List.of());
  }

  /// Returns this state in phase `NORMAL` with the given Region.
  public LocalPeerState toNormal(Region newRegion) {
    return new LocalPeerState(Phase.NORMAL, newRegion, peerId, null, mergedSources);
  }

  /// Whether the peer has been destroyed.
  public boolean isTombstone() {
    return phase == Phase.TOMBSTONE;
  }
}
