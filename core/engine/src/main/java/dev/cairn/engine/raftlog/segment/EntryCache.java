package dev.cairn.engine.raftlog.segment;

import java.util.concurrent.atomic.AtomicLong;

/// Tracks the memory of all groups' cached entries against one limit. Thread-safe.
final class EntryCache {
  /// Per-entry overhead: object, array header and reference.
  private static final int OVERHEAD = 64;

  private final long bytesMax;
  private final AtomicLong bytes = new AtomicLong();

  EntryCache(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  boolean admits(int dataLength) {
    return dataLength + (long) OVERHEAD <= bytesMax / 4;
  }

  void added(int dataLength) {
    bytes.addAndGet(dataLength + (long) OVERHEAD);
  }

  void removed(int dataLength) {
    bytes.addAndGet(-(dataLength + (long) OVERHEAD));
  }

  long bytes() {
    return bytes.get();
  }

  boolean isOverLimit() {
    return bytes.get() > bytesMax;
  }

  /// The size to evict down to. It is below the limit so that eviction is rare.
  long evictionTargetBytes() {
    return bytesMax / 4 * 3;
  }
}
