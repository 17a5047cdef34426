package dev.cairn.backup.full;

/// Receives the results of one backup job, on the worker's loop. It must not block.
public interface BackupListener {
  void onOutcome(RangeOutcome outcome);

  /// Reports the bytes of keys and values read since the last call.
  default void onProgress(long bytes) {}

  /// Called last, also after a failure or a cancellation.
  void onFinished();
}
