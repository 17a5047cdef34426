package dev.cairn.cdc;

import java.time.Duration;

/// The settings of a store's change feeds.
///
/// @param memoryBytes half is for unprocessed writes, and half for the queued messages of live
///   changes
/// @param unreadBytes for the messages that the transport holds, and as much for the queued ones of
///   scans
/// @param interval between two resolved timestamps
public record FeedLimits(long memoryBytes, long unreadBytes, Duration interval) {}
