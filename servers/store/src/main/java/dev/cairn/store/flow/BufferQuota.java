package dev.cairn.store.flow;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/// Limits the memory of the changes that apply observers hold. Thread-safe.
public final class BufferQuota {
  private final LongSupplier limit;
  private final AtomicLong used = new AtomicLong();

  public BufferQuota(LongSupplier limit) {
    this.limit = limit;
  }

  public boolean tryAcquire(long bytes) {
    if (used.addAndGet(bytes) > limit.getAsLong()) {
      used.addAndGet(-bytes);
      return false;
    }
    return true;
  }

  public void release(long bytes) {
    used.addAndGet(-bytes);
  }

  public long used() {
    return used.get();
  }

  /// Whether to flush early. The rest of the quota takes the changes that arrive meanwhile.
  ///
  /// @param unflushable the bytes that a flush would not release
  public boolean needsFlush(long unflushable) {
    return used.get() - unflushable > limit.getAsLong() / 4;
  }
}
