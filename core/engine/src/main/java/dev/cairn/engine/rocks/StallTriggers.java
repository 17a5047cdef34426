package dev.cairn.engine.rocks;

/// The compaction debt of one column family at which RocksDB slows down or stops all writes.
///
/// @param slowdownFiles level-0 files at which writes slow down
/// @param stopFiles level-0 files at which writes stop
/// @param slowdownBytes pending compaction bytes at which writes slow down
/// @param stopBytes pending compaction bytes at which writes stop
public record StallTriggers(int slowdownFiles, int stopFiles, long slowdownBytes, long stopBytes) {
  /// RocksDB's own defaults.
  public static final StallTriggers DEFAULT = new StallTriggers(20, 36, 64L << 30, 256L << 30);

  /// Leaves room for the flushes of writes that were accepted earlier.
  private static final int SLOWDOWN_MARGIN_FILES = 4;

  private static final int STOP_MARGIN_FILES = 16;

  /// Triggers for a user that itself stops writing at this debt. None is below its default.
  public static StallTriggers above(int level0Files, long pendingBytes) {
    int files = Math.min(level0Files, Integer.MAX_VALUE - STOP_MARGIN_FILES);
    long bytes = Math.min(pendingBytes, Long.MAX_VALUE / 2);
    return new StallTriggers(
        Math.max(DEFAULT.slowdownFiles, files + SLOWDOWN_MARGIN_FILES),
        Math.max(DEFAULT.stopFiles, files + STOP_MARGIN_FILES),
        Math.max(DEFAULT.slowdownBytes, bytes + bytes / 4),
        Math.max(DEFAULT.stopBytes, bytes * 2));
  }
}
