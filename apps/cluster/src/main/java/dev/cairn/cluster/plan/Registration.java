package dev.cairn.cluster.plan;

import dev.cairn.rpc.channel.HostPort;

/// A PD member, an HTTP server, or a store other than a tombstone, as PD knows it.
///
/// @param key see [Server#key]
/// @param id of an HTTP server, its status address
/// @param leaders the Regions that a store leads; 1 for the PD leader
/// @param isEvicted whether PD keeps leaders off it on request
/// @param problem why it is not fully ready or its replicas lag; empty otherwise
/// @param answers whether it responded to a probe, even if it is not ready
/// @param removal the progress of its removal; empty unless it is being drained
public record Registration(
    Server.Kind kind,
    String key,
    HostPort address,
    String id,
    int leaders,
    boolean isEvicted,
    String problem,
    boolean answers,
    String removal) {}
