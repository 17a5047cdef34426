package dev.cairn.mvcc.read;

import dev.cairn.base.bytes.Key;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.Timestamps;
import java.util.Set;

/// A read's timestamp, isolation level and knowledge of other transactions.
///
/// @param timestamp the read ts; [Timestamps#MAX] reads the latest version
/// @param resolved start ts of transactions known to commit later or never; their locks are
///   bypassed
/// @param committed start ts of transactions known to be committed by the read ts; their locks are
///   read as committed
public record ReadAt(long timestamp, Isolation isolation, Set<Long> resolved, Set<Long> committed) {
  public ReadAt {
    resolved = Set.copyOf(resolved);
    committed = Set.copyOf(committed);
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
  public enum Passage {
    /// The lock is ignored.
    FREE,
    /// The lock must be resolved first.
    BLOCKED,
    /// The lock's write is visible.
    DONE
  }

  /// A snapshot isolation read with no resolved or committed locks.
  public static ReadAt snapshot(long timestamp) {
    return new ReadAt(timestamp, Isolation.SNAPSHOT, Set.of(), Set.of());
  }

  public boolean mindsLocks() {
    return isolation != Isolation.READ_COMMITTED;
  }

  /// Decides how the lock on `key` affects this read.
  public Passage past(Key key, Lock lock) {
    boolean changesNothing = lock.isPessimistic() || lock.kind() == Lock.Kind.LOCK;
    boolean isChecked = isolation == Isolation.READ_COMMITTED_CHECKED;
    boolean isLater = !isChecked && Timestamps.isAfter(lock.startTs(), timestamp);
    if (!mindsLocks() || changesNothing || isLater) {
      return Passage.FREE;
    }
    if (committed.contains(lock.startTs())) {
      return Passage.DONE;
    }
    if (resolved.contains(lock.startTs())) {
      return Passage.FREE;
    }
    boolean isPassed =
        Timestamps.isAfter(lock.minCommitTs(), timestamp) || isUndecidedPrimary(key, lock);
    return isPassed && !isChecked ? Passage.FREE : Passage.BLOCKED;
  }

  /// A read of the latest version may skip a primary lock, which proves that a 2PC transaction is
  /// uncommitted.
  private boolean isUndecidedPrimary(Key key, Lock lock) {
    return timestamp == Timestamps.MAX
        && !lock.isAsyncCommit()
        && StoredKeys.of(lock.primary().bytes()).equals(key);
  }
}
