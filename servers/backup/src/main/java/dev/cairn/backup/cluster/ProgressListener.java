package dev.cairn.backup.cluster;

/// Receives the progress of a long operation. Thread-safe.
public interface ProgressListener {
  /// Ignores all progress.
  ProgressListener NONE =
      new ProgressListener() {
        @Override
        public void begin(String name, long totalUnits) {}

        @Override
        public void advance(long units, long movedBytes) {}
      };

  /// Starts a phase with `totalUnits` of work, and ends the previous one.
  void begin(String name, long totalUnits);

  /// Reports finished work and the bytes that it moved.
  void advance(long units, long movedBytes);
}
