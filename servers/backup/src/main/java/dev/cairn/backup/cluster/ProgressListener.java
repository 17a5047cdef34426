package dev.cairn.backup.cluster;

/// Receives the progress of a long operation. Thread-safe.
public interface ProgressListener {
  /// Starts a phase with `totalUnits` of work, and ends the previous one.
  void begin(String name, long totalUnits);

  /// Reports finished work and the bytes that it moved.
  void advance(long units, long movedBytes);
}
