package dev.cairn.cdc;

import java.time.Duration;

/// The settings of a store's change feeds.
///
/// @param memoryBytes half is for locks and unprocessed writes, and half for queued messages
/// @param unreadBytes for the messages that the transport holds
/// @param interval between two resolved timestamps
public record FeedLimits(long memoryBytes, long unreadBytes, Duration interval) {}
