package dev.cairn.base.format;

/// A data directory that records the format level a binary needs to open it. Thread-safe.
public interface MarkedDirectory {
  /// The level that is durably recorded. Does not block.
  FormatLevel markedLevel();

  /// Records `level` durably, unless the directory is at that level or a higher one. Blocks. Throws
  /// [dev.cairn.base.error.CairnException]: DISK_FAILED, or DATA_VERSION_UNKNOWN if this binary
  /// does not support the level.
  void mark(FormatLevel level);
}
