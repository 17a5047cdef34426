package dev.cairn.backup.log;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/// Limits the memory of changes that are not flushed yet. Thread-safe.
final class BufferQuota {
  private final LongSupplier limit;
  private final AtomicLong used = new AtomicLong();

  BufferQuota(LongSupplier limit) {
    this.limit = limit;
  }

  boolean tryAcquire(long bytes) {
    if (used.addAndGet(bytes) > limit.getAsLong()) {
      used.addAndGet(-bytes);
      return false;
    }
    return true;
  }

  void release(long bytes) {
    used.addAndGet(-bytes);
  }

  long used() {
    return used.get();
  }

  /// Whether to flush early. The rest of the quota takes the changes that arrive meanwhile.
  ///
  /// @param unflushable the bytes that a flush would not release
  boolean needsFlush(long unflushable) {
    return used.get() - unflushable > limit.getAsLong() / 4;
  }
}
