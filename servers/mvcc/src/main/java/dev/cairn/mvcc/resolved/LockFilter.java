package dev.cairn.mvcc.resolved;

import dev.cairn.mvcc.record.Lock;

/// Says which locks hold back a resolved ts.
public enum LockFilter {
  /// The locks of all prewritten keys. Stale reads and log backup use it.
  PREWRITES,
  /// Only the locks that put or delete a key. Change feeds use it, since no other lock has a row.
  CHANGES;

  /// Whether `lock` itself holds back the resolved ts. The holders of a shared lock count
  /// separately.
  public boolean matches(Lock lock) {
    return switch (lock.kind()) {
      case PUT, DELETE -> true;
      case LOCK -> this == PREWRITES;
      // The commit ts is chosen after prewrite has replaced a pessimistic lock.
      case PESSIMISTIC, SHARED -> false;
    };
  }
}
