package dev.cairn.multiraft.transport.grpc;

import dev.cairn.multiraft.transport.ByteRateLimiter;

/// A store's limits on snapshot transfers.
///
/// @param rateLimiter limits the bytes sent and received
/// @param receivingMax maximum number of snapshots received concurrently
public record SnapshotLimits(ByteRateLimiter rateLimiter, int receivingMax) {}
