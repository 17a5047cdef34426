package dev.cairn.cdc;

/// Where the feeds of keys end, because they were cut over to another cluster.
///
/// @param lastTs no subscription resolves beyond it
/// @param reason the error for the subscribers
public record FeedEnd(long lastTs, String reason) {}
