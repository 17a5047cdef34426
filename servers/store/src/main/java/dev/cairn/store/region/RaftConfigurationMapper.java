package dev.cairn.store.region;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.raft.membership.ConfState;
import dev.cairn.raft.quorum.PeerSet;

/// Converts a Region's peers to a Raft configuration.
public final class RaftConfigurationMapper {
  private RaftConfigurationMapper() {}

  /// The configuration that the peer roles describe. A joint configuration is left automatically.
  public static ConfState of(Region region) {
    var incoming = PeerSet.EMPTY;
    var outgoing = PeerSet.EMPTY;
    var learners = PeerSet.EMPTY;
    var learnersNext = PeerSet.EMPTY;
    boolean joint = false;
    for (Peer peer : region.peers()) {
      switch (peer.role()) {
        case VOTER -> {
          incoming = incoming.with(peer.id());
          outgoing = outgoing.with(peer.id());
        }
        case LEARNER -> learners = learners.with(peer.id());
        case INCOMING_VOTER -> {
          incoming = incoming.with(peer.id());
          joint = true;
        }
        case DEMOTING_VOTER -> {
          outgoing = outgoing.with(peer.id());
          learnersNext = learnersNext.with(peer.id());
          joint = true;
        }
      }
    }
    return new ConfState(incoming, joint ? outgoing : PeerSet.EMPTY, learners, learnersNext, joint);
  }
}
