package dev.cairn.backup.log;

import dev.cairn.backup.format.FlushManifest;
import java.util.List;

/// What a store reports to PD about its part of the log backup.
///
/// @param taskStartTs the task that the report is about; 0 if the store knows of none
/// @param checkpoints those of the last durable flush, until PD has received them; otherwise empty
/// @param error why the last flush or scan failed, or empty
/// @param fatal whether PD is to pause the task because of `error`
/// @param writing whether the store runs the task, and the storage has accepted a write since
/// @param blocker what keeps the checkpoint from advancing although nothing has failed, or empty
public record LogReport(
    long store,
    long taskStartTs,
    List<FlushManifest.Checkpoint> checkpoints,
    RawGapReport raw,
    String error,
    boolean fatal,
    boolean writing,
    String blocker) {}
