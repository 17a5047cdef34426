package dev.cairn.mvcc.command;

import dev.cairn.base.bytes.Key;
import dev.cairn.mvcc.record.CommitRecord;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.Timestamps;
import java.util.ArrayList;
import org.jspecify.annotations.Nullable;

/// Removes a transaction's locks and writes its rollback records, which make late requests of that
/// transaction fail.
record Undoing(Workspace work, long startTs) {
  /// Rolls back the transaction's own `lock`.
  ///
  /// @param collapses whether to delete the previous rollback record if it is unprotected
  void undo(Key key, Lock lock, boolean collapses) {
    var fate = Fate.of(work.versions(), key, startTs);
    if (fate instanceof Fate.Unknown(var overlap)) {
      if (lock.hasLongValue()) {
        work.removeValue(key, startTs);
      }
      // Protect the record on the primary, which decides the transaction, and for a pipelined
      // transaction, whose later flushes check it.
      boolean decides = StoredKeys.of(lock.primary().bytes()).equals(key);
      leaveWord(key, decides || lock.generation() != 0, overlap);
      if (collapses) {
        collapseBefore(key);
      }
    }
    work.removeLock(key);
  }

  /// Rolls back a key that the transaction has not locked, so that a late prewrite fails.
  ///
  /// @param other another transaction's lock on the key, or null
  void forbid(Key key, @Nullable Lock other, boolean isProtected, Fate.@Nullable Overlap overlap) {
    if (!isProtected) {
      collapseBefore(key);
    } else if (other != null && overlap == null) {
      noteIn(key, other);
    }
    leaveWord(key, isProtected, overlap);
  }

  /// The other transaction may commit at this start ts and overwrite the rollback record, so its
  /// lock records the rollback too.
  private void noteIn(Key key, Lock other) {
    if (other.isAsyncCommit() && !Timestamps.isBefore(startTs, other.minCommitTs())) {
      var rollbacks = new ArrayList<>(other.rollbacks());
      rollbacks.add(startTs);
      work.putLock(key, other.toBuilder().rollbacks(rollbacks).build());
    }
  }

  private void leaveWord(Key key, boolean isProtected, Fate.@Nullable Overlap overlap) {
    if (overlap == null) {
      work.putRecord(key, startTs, CommitRecord.rollback(startTs, isProtected));
    } else if (isProtected) {
      var record = overlap.version().record().overlappingRollback(overlap.fence());
      work.putRecord(key, startTs, record);
    }
  }

  /// Of consecutive unprotected rollbacks only the newest is needed: a late request of an older
  /// transaction conflicts with it and fails anyway.
  private void collapseBefore(Key key) {
    var before = work.versions().newest(key, startTs);
    if (before != null
        && before.record().kind() == CommitRecord.Kind.ROLLBACK
        && !before.record().isProtected()) {
      work.removeRecord(key, before.commitTs());
    }
  }
}
