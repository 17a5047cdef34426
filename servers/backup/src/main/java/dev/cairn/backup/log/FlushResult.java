package dev.cairn.backup.log;

/// The result of a force flush for one task.
///
/// @param error empty on success
/// @param idle whether the flush failed because the task is paused or was stopped
public record FlushResult(String task, boolean success, String error, boolean idle) {
  public FlushResult(String task, boolean success, String error) {
    this(task, success, error, false);
  }
}
