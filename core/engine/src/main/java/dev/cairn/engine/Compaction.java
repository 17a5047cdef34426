package dev.cairn.engine;

/// One compaction of a key range, from [Engine#compaction]. It flushes the engine and rewrites the
/// range's files without the deleted and overwritten pairs that no snapshot sees. It changes the
/// result of no read.
public interface Compaction {
  /// Blocks until the compaction is over, which may take hours. Returns false if it was cancelled.
  /// Call it once.
  boolean run();

  /// Makes [#run] return soon, or at once if it has not started. Thread-safe; never blocks.
  default void cancel() {}

  /// How to compact.
  ///
  /// @param threads the most threads to use; 0 for the engine's setting
  /// @param bottommost whether to also rewrite files that are already in the lowest level
  record Options(int threads, boolean bottommost) {
    /// Frees as much space as possible.
    public static final Options DEFAULT = new Options(0, true);
  }
}
