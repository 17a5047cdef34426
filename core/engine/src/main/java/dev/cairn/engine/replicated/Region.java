package dev.cairn.engine.replicated;

import dev.cairn.base.bytes.KeyRange;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// A key range and the peers that replicate it.
///
/// @param id unique in the cluster
/// @param range the keys as clients address them: encoded for transactions, raw for raw API V1
/// @param epoch the version of this metadata
/// @param peers the replicas, in the order they joined
/// @param flashback the start timestamp of the flashback in progress, which blocks other writes; 0
///   if there is none
public record Region(long id, KeyRange range, Epoch epoch, List<Peer> peers, long flashback) {
  public Region {
    peers = List.copyOf(peers);
  }

  /// Creates a Region that is not in a flashback.
  public Region(long id, KeyRange range, Epoch epoch, List<Peer> peers) {
    this(id, range, epoch, peers, 0);
  }

  /// A copy in the flashback that started at `startTs`, or in none if 0. Increments `confVer`, so
  /// that pending commands for the old state, above all a merge, are rejected. Clients are
  /// unaffected, as their requests are checked against `version`.
  public Region inFlashback(long startTs) {
    var next = new Epoch(epoch.confVer() + 1, epoch.version());
    return new Region(id, range, next, peers, startTs);
  }

  /// The peer on that store, or null.
  public @Nullable Peer peerOn(long store) {
    for (Peer peer : peers) {
      if (peer.store() == store) {
        return peer;
      }
    }
    return null;
  }

  /// Whether a majority of the voters is outside the stores that match `isLost`. In a joint state
  /// this must hold for both configurations.
  public boolean hasQuorumWithout(LongPredicate isLost) {
    return hasMajority(Peer.Role.DEMOTING_VOTER, isLost)
        && hasMajority(Peer.Role.INCOMING_VOTER, isLost);
  }

  private boolean hasMajority(Peer.Role jointRole, LongPredicate isLost) {
    int voters = 0;
    int surviving = 0;
    for (Peer peer : peers) {
      if (peer.role() == Peer.Role.VOTER || peer.role() == jointRole) {
        voters++;
        surviving += isLost.test(peer.store()) ? 0 : 1;
      }
    }
    return surviving > voters / 2;
  }

  /// The peer with that id, or null.
  public @Nullable Peer peer(long peerId) {
    for (Peer peer : peers) {
      if (peer.id() == peerId) {
        return peer;
      }
    }
    return null;
  }
}
