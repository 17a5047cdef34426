package dev.cairn.mvcc.command;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.StoredKeys;
import java.util.Collection;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import kvproto.kvrpcpb.LockInfo;
import org.jspecify.annotations.Nullable;

/// What one request knows about the outcomes of transactions.
///
/// A prewritten lock may belong to a committed transaction, which only its other keys can show. A
/// command that would roll back such a lock changes nothing and notes it here. Its caller finds the
/// outcome, adds it, and runs the command again. Thread-safe.
public final class TxnDecisions {
  /// How far a request's word on an outcome counts.
  public enum Trust {
    /// The sender asks for a rollback only if it knows that the transaction cannot commit.
    VERIFIED,
    /// A rollback is checked.
    CHECK_ROLLBACKS,
    /// The owner has reported a failure, so a rollback is refused only if a key is committed. An
    /// async commit can fail although it has all its locks: at a key that it only checks.
    OWNER,
    /// The sender may not write. Only an outcome that has been found is applied.
    QUERY
  }

  private final Trust trust;
  private final long now;
  private final Map<Long, Long> commits = new ConcurrentHashMap<>();
  private volatile @Nullable LockInfo undecided;

  public TxnDecisions(Trust trust) {
    this(trust, Timestamps.MAX);
  }

  /// @param now PD's time, by which nobody else has decided an owner's unexpired transaction
  public TxnDecisions(Trust trust, long now) {
    this.now = now;
    this.trust = trust;
  }

  /// Records an outcome; `commitTs` is 0 for a rollback.
  public void add(long startTs, long commitTs) {
    commits.put(startTs, commitTs);
  }

  /// Returns and forgets the lock whose outcome the last command needed, or null.
  public @Nullable LockInfo takeUndecided() {
    var lock = undecided;
    undecided = null;
    return lock;
  }

  public Trust trust() {
    return trust;
  }

  boolean isRolledBack(long startTs) {
    return commits.getOrDefault(startTs, -1L) == 0;
  }

  /// The commit ts of a lock that a command is asked to roll back: 0 if it may do so, and empty if
  /// that is not known yet.
  ///
  /// @param together the keys that the command rolls back, all or none
  OptionalLong commitTs(Key key, Lock lock, Collection<Key> together) {
    if (trust == Trust.VERIFIED || lock.isPessimistic()) {
      return OptionalLong.of(0);
    }
    Long known = commits.get(lock.startTs());
    if (known != null) {
      return OptionalLong.of(known);
    }
    boolean primaryDecides =
        !lock.isAsyncCommit() || (trust == Trust.OWNER && !lock.hasExpiredBy(now));
    if (trust != Trust.QUERY
        && primaryDecides
        && together.contains(StoredKeys.of(lock.primary().bytes()))) {
      return OptionalLong.of(0);
    }
    undecided = TxnProtoConverter.lockInfo(key, lock);
    return OptionalLong.empty();
  }
}
