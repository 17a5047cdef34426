package dev.cairn.store.peer;

import dev.cairn.raft.RaftPolicy;
import dev.cairn.store.health.StoreHealth;
import dev.cairn.store.replication.ZoneCommitRule;
import java.util.function.LongUnaryOperator;

/// Applies disk health and semi-synchronous replication to a peer's Raft node.
record PeerRaftPolicy(Presence presence, StoreHealth health, ZoneCommitRule zones)
    implements RaftPolicy {
  @Override
  public boolean avoidsLeadership() {
    return health.shouldYield(presence.region());
  }

  @Override
  public long commitLimit(long quorumIndex, LongUnaryOperator match) {
    return zones.commitLimit(presence.region(), quorumIndex, match);
  }
}
