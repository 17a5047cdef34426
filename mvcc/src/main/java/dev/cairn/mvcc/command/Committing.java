package dev.cairn.mvcc.command;

import dev.cairn.base.bytes.Key;
import dev.cairn.mvcc.record.CommitRecord;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.Timestamps;
import kvproto.kvrpcpb.KeyError;
import org.jspecify.annotations.Nullable;

/// Commits a transaction key by key, turning its locks into write records.
record Committing(Workspace work, long startTs, long commitTs) {
  /// Returns null if the key is now or was already committed, otherwise the error.
  @Nullable KeyError commit(Key key) {
    if (!Timestamps.isAfter(commitTs, startTs)) {
      return KeyErrors.abort(
          "invalid commit_ts %s: must be greater than start_ts %s"
              .formatted(Long.toUnsignedString(commitTs), Long.toUnsignedString(startTs)));
    }
    var lock = work.lock(key);
    if (lock == null || lock.startTs() != startTs) {
      if (Fate.of(work.versions(), key, startTs) instanceof Fate.Committed) {
        return null;
      }
      // Below the safe point a missing write record does not prove a rollback.
      var collected = work.checkSafePoint(key, startTs);
      return collected == null ? KeyErrors.lockNotFound(key, startTs, commitTs) : collected;
    }
    if (Timestamps.isBefore(commitTs, lock.minCommitTs())) {
      return KeyErrors.commitTsExpired(key, lock, commitTs);
    }
    // A pessimistic lock here is left from a duplicate request or a lost pessimistic rollback. The
    // transaction wrote nothing to this key.
    if (!lock.isPessimistic()) {
      work.putRecord(key, commitTs, record(lock, commitTs));
    }
    work.removeLock(key);
    return null;
  }

  /// The write record for `lock` committed at `commitTs`.
  static CommitRecord record(Lock lock, long commitTs) {
    var kind =
        switch (lock.kind()) {
          case PUT -> CommitRecord.Kind.PUT;
          case DELETE -> CommitRecord.Kind.DELETE;
          case LOCK -> CommitRecord.Kind.LOCK;
          case PESSIMISTIC ->
              throw new IllegalArgumentException("a pessimistic lock cannot be committed");
        };
    var record =
        CommitRecord.of(kind, lock.startTs(), lock.shortValue())
            .after(lock.lastChange())
            .from(lock.source());
    return lock.rollbacks().contains(commitTs) ? record.overlappingRollback(null) : record;
  }
}
