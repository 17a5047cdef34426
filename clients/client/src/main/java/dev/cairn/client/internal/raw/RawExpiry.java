package dev.cairn.client.internal.raw;

import java.time.Duration;

/// When a raw key expires.
///
/// @param ttl the time left; zero if it never expires
/// @param unixSeconds the exact time; 0 if it never expires, or the store does not tell
public record RawExpiry(Duration ttl, long unixSeconds) {}
