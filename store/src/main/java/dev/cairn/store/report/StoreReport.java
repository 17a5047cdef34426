package dev.cairn.store.report;

import java.time.Duration;

/// How a store is.
///
/// @param store its id
/// @param regionCount peers that it holds
/// @param capacityBytes size of the disk that holds its data
/// @param availableBytes what is free there
/// @param usedBytes what its data takes
/// @param sendingSnapshots snapshots being sent
/// @param receivingSnapshots snapshots being received
/// @param applyingSnapshots snapshots being put in
/// @param startedWallMillis when it started
/// @param busy whether it refuses work
/// @param writeLatency what a write has taken to reach a quorum since the last report, on average;
///   zero if there was none
/// @param slowScore of the worse disk, 1 to 100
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
    Duration writeLatency,
    int slowScore) {}
