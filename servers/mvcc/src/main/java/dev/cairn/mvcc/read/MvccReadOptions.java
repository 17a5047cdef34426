package dev.cairn.mvcc.read;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.StoredKeys;
import java.util.Set;

/// A read's timestamp, isolation level and knowledge of other transactions.
///
/// @param timestamp the read ts; [Timestamps#MAX] reads the latest version
/// @param resolvedLocks start ts of transactions known to commit later or never; their locks are
///   bypassed
/// @param committedLocks start ts of transactions known to be committed by the read ts; their locks
///   are read as committed
public record MvccReadOptions(
    long timestamp, Isolation isolation, Set<Long> resolvedLocks, Set<Long> committedLocks) {
  public MvccReadOptions {
    resolvedLocks = Set.copyOf(resolvedLocks);
    committedLocks = Set.copyOf(committedLocks);
  }

  /// The isolation level.
  public enum Isolation {
    /// Snapshot isolation: blocked by locks that may commit at or before the read ts.
    SNAPSHOT,
    /// Read committed: ignores locks.
    READ_COMMITTED,
    /// `RcCheckTs`: fails if a version newer than the read ts exists or is pending.
    READ_COMMITTED_CHECKED
  }

  /// The effect of a lock on a read.
  public enum LockEffect {
    /// The lock is ignored.
    BYPASS,
    /// The lock must be resolved first.
    BLOCKED,
    /// The lock's write is visible.
    READ_THROUGH
  }

  /// A snapshot isolation read with no resolved or committed locks.
  public static MvccReadOptions snapshot(long timestamp) {
    return new MvccReadOptions(timestamp, Isolation.SNAPSHOT, Set.of(), Set.of());
  }

  public boolean checksLocks() {
    return isolation != Isolation.READ_COMMITTED;
  }

  /// Decides how the lock on `key` affects this read.
  public LockEffect checkLock(Key key, Lock lock) {
    boolean changesNothing =
        lock.isPessimistic() || lock.isShared() || lock.kind() == Lock.Kind.LOCK;
    boolean isChecked = isolation == Isolation.READ_COMMITTED_CHECKED;
    boolean isLater = !isChecked && Timestamps.isAfter(lock.startTs(), timestamp);
    if (!checksLocks() || changesNothing || isLater) {
      return LockEffect.BYPASS;
    }
    if (committedLocks.contains(lock.startTs())) {
      return LockEffect.READ_THROUGH;
    }
    if (resolvedLocks.contains(lock.startTs())) {
      return LockEffect.BYPASS;
    }
    boolean canBypass =
        Timestamps.isAfter(lock.minCommitTs(), timestamp) || isUndecidedPrimary(key, lock);
    return canBypass && !isChecked ? LockEffect.BYPASS : LockEffect.BLOCKED;
  }

  /// A read of the latest version may skip a primary lock, which proves that a 2PC transaction is
  /// uncommitted.
  private boolean isUndecidedPrimary(Key key, Lock lock) {
    return timestamp == Timestamps.MAX
        && !lock.isAsyncCommit()
        && StoredKeys.of(lock.primary().bytes()).equals(key);
  }
}
