package dev.cairn.client.txn;

import com.google.protobuf.ByteString;
import dev.cairn.client.error.ConflictException;
import dev.cairn.client.error.DeadlockException;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.routing.CallDeadline;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The locks that an optimistic transaction takes before its snapshot, so that it cannot conflict
/// on their keys. All its reads still come from one snapshot, which is later than its start ts. See
/// docs/internals/hot-keys.md. Not thread-safe, except where stated.
final class EarlyLocks {

  private enum State {
    MAY_EXPIRE,
    KEPT,
    EXPIRED
  }

  private final AtomicReference<State> state = new AtomicReference<>(State.MAY_EXPIRE);
  private final PessimisticLocker locks;
  private final LockEscalation escalation;
  private final Snapshot atStart;
  private final List<ByteString> keys;
  private final ByteString lastKey;

  /// The keys that the application has neither written nor locked.
  private final Set<ByteString> unneeded;

  /// The value of `lastKey` at `lockTs`, which came with its lock.
  private Optional<ByteString> lastValue = Optional.empty();

  private long lockTs;
  private boolean isLastValueRead;
  private @Nullable Snapshot snapshot;

  EarlyLocks(
      PessimisticLocker locks, LockEscalation escalation, Snapshot atStart, List<ByteString> keys) {
    this.locks = locks;
    this.escalation = escalation;
    this.atStart = atStart;
    this.keys = keys;
    this.unneeded = new HashSet<>(keys);
    this.lastKey = keys.get(keys.size() - 1);
  }

  /// Call it right after getting the start ts. Reports contention as [ConflictException], as an
  /// optimistic transaction does.
  void acquire(CallDeadline deadline) {
    for (var key : keys) {
      try {
        var values = locks.lock(List.of(key), /* isStartTsNew= */ lockTs == 0, deadline);
        lastValue = Optional.ofNullable(values.get(key));
      } catch (DeadlockException deadlock) {
        throw new ConflictException("write conflict: " + deadlock.getMessage(), deadlock);
      } catch (RejectedException refusal) {
        throw escalation.onRefused(key)
            ? new ConflictException(
                "read conflict on key " + KeyErrorMapper.formatKey(key), refusal)
            : refusal;
      } catch (UnavailableException timeout) {
        if (!locks.hasLeftQueue()) {
          throw timeout;
        }
        escalation.onQueueTimeout(key);
        throw new ConflictException("write conflict: " + timeout.getMessage(), null);
      }
      lockTs = locks.forUpdateTs();
      if (locks.isForUpdateTsFromStore()) {
        escalation.onContended(key);
      }
    }
  }

  /// Whether the locks are speculative, and one of their keys matches.
  boolean speculatesOn(Predicate<ByteString> matches) {
    return escalation.isSpeculative() && keys.stream().anyMatch(matches);
  }

  void markNeeded(ByteString key) {
    unneeded.remove(key);
  }

  boolean isUnneeded(ByteString key) {
    return unneeded.contains(key);
  }

  boolean areAllNeeded() {
    return unneeded.isEmpty();
  }

  /// Undoes [#keep].
  void allowExpiry() {
    state.compareAndSet(State.KEPT, State.MAY_EXPIRE);
  }

  /// May run on any thread.
  boolean mayExpire() {
    return state.get() == State.MAY_EXPIRE;
  }

  /// Returns true, once, if the caller must release the locks. May run on any thread.
  boolean tryExpire() {
    boolean isExpired = state.compareAndSet(State.MAY_EXPIRE, State.EXPIRED);
    if (isExpired) {
      keys.forEach(escalation::suspendSpeculation);
    }
    return isExpired;
  }

  /// Prevents the expiry. Returns false if it has already happened.
  boolean tryKeep() {
    boolean isKept = state.compareAndExchange(State.MAY_EXPIRE, State.KEPT) != State.EXPIRED;
    if (!isKept) {
      escalation.onLocksExpired();
    }
    return isKept;
  }

  /// Like [#tryKeep], but throws [ConflictException].
  void keep() {
    if (!tryKeep()) {
      throw new ConflictException(
          "write conflict: the transaction has given up its turn at hot key "
              + KeyErrorMapper.formatKey(lastKey),
          null);
    }
  }

  /// Whether [#readLastValue] can serve a read of `key`.
  boolean hasValueOf(ByteString key) {
    return key.equals(lastKey) && (snapshot == null || isLastValueRead);
  }

  Optional<ByteString> readLastValue() {
    isLastValueRead = true;
    return lastValue;
  }

  /// Takes the snapshot on the first call. Its timestamp comes from PD, because applications use it
  /// as a unique number. If the lock was lost and the value that was read has changed, only
  /// `lockTs` agrees with that read; such a transaction cannot commit a write.
  Snapshot snapshot(CallDeadline deadline) {
    if (snapshot == null) {
      var latest = atStart.advancedTo(locks.renewForUpdateTs(deadline));
      boolean agrees = !isLastValueRead || latest.get(lastKey).equals(lastValue);
      snapshot = agrees ? latest : atStart.advancedTo(lockTs);
    }
    return snapshot;
  }

  /// A timestamp at which all reads so far have their results.
  long readTs() {
    return snapshot == null ? lockTs : snapshot.timestamp();
  }

  /// Locks the other written keys, or throws [ConflictException] if one has changed since the
  /// snapshot. A prewrite would also count the changes during the wait for the early locks.
  void beforeCommit(Set<ByteString> written, CallDeadline deadline) {

    keys.stream().filter(key -> !written.contains(key)).forEach(escalation::onNotWritten);
    var others = written.stream().filter(key -> !locks.held().contains(key)).toList();
    if (others.isEmpty()) {
      return;
    }
    long ts = snapshot == null ? locks.renewForUpdateTs(deadline) : snapshot.timestamp();
    var error = locks.tryLockAt(others, ts, deadline);
    if (error != null) {
      escalation.onKeyError(error);
      throw KeyErrorMapper.toException(error);
    }
  }
}
