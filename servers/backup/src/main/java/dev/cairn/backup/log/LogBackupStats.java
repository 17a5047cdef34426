package dev.cairn.backup.log;

import java.util.concurrent.atomic.AtomicLong;

/// The counters and gauges of a store's log backup. Thread-safe.
public final class LogBackupStats {
  final AtomicLong flushes = new AtomicLong();
  final AtomicLong failures = new AtomicLong();
  final AtomicLong flushedBytes = new AtomicLong();
  final AtomicLong scans = new AtomicLong();
  final AtomicLong forceFlushes = new AtomicLong();
  final AtomicLong bufferedBytes = new AtomicLong();
  final AtomicLong waiters = new AtomicLong();

  /// Successful flushes.
  public long flushes() {
    return flushes.get();
  }

  /// Failed flushes and scans.
  public long failures() {
    return failures.get();
  }

  public long flushedBytes() {
    return flushedBytes.get();
  }

  /// Finished initial scans.
  public long scans() {
    return scans.get();
  }

  /// Force flush requests received.
  public long forceFlushes() {
    return forceFlushes.get();
  }

  public long bufferedBytes() {
    return bufferedBytes.get();
  }

  /// Force flush requests that are waiting.
  public long waiters() {
    return waiters.get();
  }
}
