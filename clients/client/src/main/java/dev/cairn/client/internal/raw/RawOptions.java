package dev.cairn.client.internal.raw;

import java.time.Duration;

/// How raw operations are retried.
///
/// @param timeout for a whole operation
/// @param attemptTimeout for one request
/// @param retriesWrites whether a write whose outcome is unknown is sent again. Safe only for keys
///   with a single writer

public record RawOptions(Duration timeout, Duration attemptTimeout, boolean retriesWrites) {}
