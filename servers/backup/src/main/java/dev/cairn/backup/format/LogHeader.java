package dev.cairn.backup.format;

import dev.cairn.engine.replicated.RawFormat;

/// Identifies the log backup task that owns a storage location.
///
/// @param startTs the task has the changes after this timestamp; it is also the task's id
/// @param truncatedTs the files with changes up to this timestamp may have been deleted; 0 if none
public record LogHeader(
    long clusterId, RawFormat rawFormat, String task, long startTs, long truncatedTs) {
  /// The name of the header in its storage.
  public static final String NAME = "log/task.meta";
}
