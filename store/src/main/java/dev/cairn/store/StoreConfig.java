package dev.cairn.store;

import dev.cairn.multiraft.MultiRaftConfig;
import dev.cairn.store.flow.FlowLimits;
import dev.cairn.store.health.DiskMonitorConfig;
import dev.cairn.store.load.LoadLimits;
import dev.cairn.store.peer.PeerConfig;
import dev.cairn.store.replication.SemiSyncConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// How a store is set up. What a supplier gives may change while the store runs.
///
/// @param dataDir where snapshots on their way are kept, and whose disk is watched
/// @param multiRaft the machine room
/// @param peer every peer
/// @param readThreads threads for reads that have to wait
/// @param readQueueMax how many of them may wait
/// @param storeHeartbeat how often the store reports to PD
/// @param flush after how long at most what was written is flushed: that lets logs be dropped, and
///   deletions take effect on disk, though nothing more is written
/// @param snapshotSendsMax how many snapshots are made and sent at once
/// @param backlogBytesMax while more than this waits to be written or applied, nothing more is let
///   in
/// @param flow when the engine is behind
/// @param reserveBytes see [dev.cairn.store.disk.DiskRoom]
/// @param raftLogBytesMax while the Raft log is larger, whoever holds it back drops what it can
/// @param load when a Region is read so much that it is divided
/// @param disks when disks are slow or hung
/// @param semiSync the replication mode
public record StoreConfig(
    Path dataDir,
    MultiRaftConfig multiRaft,
    PeerConfig peer,
    int readThreads,
    int readQueueMax,
    Duration storeHeartbeat,
    Duration flush,
    int snapshotSendsMax,
    long backlogBytesMax,
    Supplier<FlowLimits> flow,
    LongSupplier reserveBytes,
    long raftLogBytesMax,
    Supplier<LoadLimits> load,
    DiskMonitorConfig disks,
    Supplier<SemiSyncConfig> semiSync) {}
