package dev.cairn.store;

import dev.cairn.multiraft.MultiRaftConfig;
import dev.cairn.store.flow.FlowLimits;
import dev.cairn.store.health.DiskMonitorConfig;
import dev.cairn.store.load.LoadSplitLimits;
import dev.cairn.store.peer.PeerConfig;
import dev.cairn.store.replication.SemiSyncConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// The configuration of a store. Values behind a supplier may change while the store runs.
///
/// @param dataDir holds snapshots in transit; its disk's free space is monitored
/// @param readThreads the threads that serve reads that had to wait
/// @param readQueueMax the capacity of their queue
/// @param storeHeartbeat the interval between store heartbeats to PD
/// @param flush the longest interval between engine flushes, so that logs can be truncated and
///   deletions reach the disk even without further writes
/// @param snapshotSendsMax how many snapshots are built and sent concurrently
/// @param backlogBytesMax writes are rejected while more than this waits to be persisted or
///   applied. The index of the Raft log may take as much heap.
/// @param flow the thresholds of write flow control
/// @param reserveBytes see [dev.cairn.store.disk.DiskUsageTracker]
/// @param raftLogBytesMax above this Raft log size, the Regions with the oldest entries are
///   compacted
/// @param load the thresholds of load-based splits
/// @param disks the thresholds of slow and hung disks
/// @param semiSync the replication mode
/// @param capacityBytes the disk space that the store may use; 0 for the whole disk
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
    Supplier<LoadSplitLimits> load,
    DiskMonitorConfig disks,
    Supplier<SemiSyncConfig> semiSync,
    long capacityBytes) {}
