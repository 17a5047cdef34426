package dev.cairn.engine;

/// A consistent view of an engine at one moment, until closed. Thread-safe for reads.
public interface Snapshot extends Reads, AutoCloseable {
  /// Makes later cursors keep their blocks out of the cache. For a scan that reads much data once,
  /// and would otherwise evict what clients need.
  default void prepareBulkScan() {}

  @Override
  void close();
}
