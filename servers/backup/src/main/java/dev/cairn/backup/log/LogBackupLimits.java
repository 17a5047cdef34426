package dev.cairn.backup.log;

import java.time.Duration;

/// The settings of a store's log backup.
///
/// @param memoryBytes the quota for changes that are not flushed yet
/// @param forceFlushWaits whether a force flush waits for a running flush instead of failing
public record LogBackupLimits(
    long memoryBytes, Duration forceFlushTimeout, boolean forceFlushWaits) {}
