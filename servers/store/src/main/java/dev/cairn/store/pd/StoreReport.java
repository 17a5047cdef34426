package dev.cairn.store.pd;

import java.time.Duration;
import java.util.List;

/// The content of a store heartbeat.
///
/// @param regionCount the number of local peers
/// @param capacityBytes the size of the data disk
/// @param availableBytes the free space on that disk
/// @param usedBytes the size of the store's data
/// @param busy whether the store should get no more replicas or leaders
/// @param stopping whether the store is shutting down
/// @param writeLatency the mean time for a write to reach a quorum since the last report; zero if
///   there was none
/// @param slowScore the score of the worse disk, 1 to 100
/// @param damagedRegions the Regions that overlap a corrupt data file
public record StoreReport(
    long store,
    int regionCount,
    long capacityBytes,
    long availableBytes,
    long usedBytes,
    int sendingSnapshots,
    int receivingSnapshots,
    int applyingSnapshots,
    long startedWallMillis,
    boolean busy,
    boolean stopping,
    Duration writeLatency,
    int slowScore,
    List<Long> damagedRegions,
    StoreFlow flow) {}
