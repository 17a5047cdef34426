package dev.cairn.store.peer;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loops;
import dev.cairn.engine.Engine;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.multiraft.measure.StepTimes;
import dev.cairn.store.health.StoreHealth;
import dev.cairn.store.region.StoreSafePoints;
import dev.cairn.store.replication.SemiSync;
import dev.cairn.store.report.Placement;

/// What a peer works with.
///
/// @param config how it behaves
/// @param clock time
/// @param engine the data
/// @param log the logs
/// @param placement PD
/// @param readPool serves reads that had to wait
/// @param host the store around it
/// @param times hears how long writes take to be committed
/// @param beforeChange settles what is in memory before a split or a merge
/// @param safePoints the GC safe points of the store
/// @param health of the disks here and on other stores
/// @param semiSync the replication mode
public record PeerServices(
    PeerConfig config,
    Clock clock,
    Engine engine,
    RaftLog log,
    Placement placement,
    Loops.Pool readPool,
    PeerHost host,
    StepTimes times,
    BeforeChange beforeChange,
    StoreSafePoints safePoints,
    StoreHealth health,
    SemiSync semiSync) {}
