package dev.cairn.server;

import dev.cairn.net.access.AccessControl;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.server.pd.ClockReporter;
import dev.cairn.server.pd.PdHeartbeatStatus;
import dev.cairn.server.pd.StoreFormat;
import org.jspecify.annotations.Nullable;

/// What a store has opened and found out once it has reached PD.
///
/// @param access null without roles
record ClusterHandles(
    DataDir dataDir,
    StoreFormat format,
    ClusterConnections cluster,
    @Nullable AccessControl access,
    long clusterId,
    PdWait pdWait,
    PdHeartbeatStatus pdContact,
    ClockReporter clockReporter,
    HostPort statusAddress) {
  /// The handles of a [ScratchStore]. Its other cluster id makes it refuse the cluster's messages.
  ClusterHandles forScratch(DataDir directory, ClusterConnections loopback) {
    return new ClusterHandles(
        directory,
        format,
        loopback,
        access,
        ~clusterId,
        pdWait,
        pdContact,
        clockReporter,
        statusAddress);
  }
}
