package dev.cairn.backup.log;

import dev.cairn.backup.storage.StorageConfig;
import java.time.Duration;

/// The cluster's log backup task, as PD describes it to a store.
///
/// @param startTs the task has the changes after this timestamp; it is also the task's id
/// @param checkpoint every version committed up to this timestamp is in external storage; at least
///   `startTs`
public record LogTask(
    String name,
    StorageConfig storage,
    long startTs,
    long checkpoint,
    boolean paused,
    Duration flushInterval) {}
