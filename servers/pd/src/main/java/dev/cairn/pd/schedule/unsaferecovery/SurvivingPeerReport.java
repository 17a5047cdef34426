package dev.cairn.pd.schedule.unsaferecovery;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import org.jspecify.annotations.Nullable;

/// A surviving store's report of one of its peers.
///
/// @param region the Region as that peer knows it
/// @param lastTerm the term of the peer's last log entry
/// @param lastIndex the index of that entry
public record SurvivingPeerReport(long store, Region region, long lastTerm, long lastIndex) {
  /// The reporting peer, or null if it knows that it was removed.
  @Nullable Peer peer() {
    return region.peerOn(store);
  }
}
