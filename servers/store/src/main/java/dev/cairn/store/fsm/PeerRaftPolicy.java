package dev.cairn.store.fsm;

import dev.cairn.raft.RaftPolicy;
import dev.cairn.store.peer.LocalPeer;
import dev.cairn.store.replication.ZoneCommitRule;
import java.util.function.LongUnaryOperator;

/// Applies disk health and semi-synchronous replication to a peer's Raft node.

record PeerRaftPolicy(LocalPeer peer, ZoneCommitRule zones) implements RaftPolicy {
  @Override
  public boolean avoidsLeadership() {
    return peer.services().health().shouldEvictLeader(peer.region());
  }

  @Override
  public long commitLimit(long quorumIndex, LongUnaryOperator match) {
    return zones.commitLimit(peer.region(), quorumIndex, match);
  }
}
