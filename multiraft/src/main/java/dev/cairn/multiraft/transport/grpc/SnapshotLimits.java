package dev.cairn.multiraft.transport.grpc;

import dev.cairn.multiraft.transport.Pacer;

/// A store's limits on snapshot transfers.
///
/// @param pacer limits the bytes sent and received
/// @param receivingMax maximum number of snapshots received concurrently
public record SnapshotLimits(Pacer pacer, int receivingMax) {}
