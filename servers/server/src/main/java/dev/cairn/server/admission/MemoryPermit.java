package dev.cairn.server.admission;

import dev.cairn.engine.replicated.RegionError;

/// The memory that one read reserves for its request and results. It reserves in growing chunks, so
/// that adding a pair is cheap. Not thread-safe.
public final class MemoryPermit implements AutoCloseable {
  private static final long CHUNK_BYTES = 64 << 10;

  private final MemoryQuota quota;
  private long reserved;
  private long used;

  MemoryPermit(MemoryQuota quota) {
    this.quota = quota;
  }

  /// Reserves `bytes` more. Returns false, and reserves nothing, if the quota is exhausted.
  public boolean tryAdd(long bytes) {
    long needed = used + bytes;
    if (needed > reserved) {
      long more = Math.max(needed - reserved, Math.min(CHUNK_BYTES, reserved));
      if (!quota.tryAcquire(more)) {
        return false;
      }
      reserved += more;
    }
    used = needed;
    return true;
  }

  /// The error for a read that found the quota exhausted.
  public RegionError busyError() {
    return quota.busyError();
  }

  @Override
  public void close() {
    if (reserved > 0) {
      quota.release(reserved);
      reserved = 0;
      used = 0;
    }
  }
}
