package dev.cairn.client.txn;

import com.google.protobuf.ByteString;
import dev.cairn.client.routing.CallDeadline;
import dev.cairn.rpc.txn.LockInfos;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import kvproto.kvrpcpb.KeyError;
import org.jspecify.annotations.Nullable;

/// Chooses the keys that the attempts at one optimistic transaction lock before their snapshot:
/// those of repeated conflicts, and [HotKeys]. Not thread-safe, except where stated.
public final class LockEscalation {
  private static final int CONFLICTS_BEFORE_LOCKING = 2;
  private static final int KEYS_MAX = 16;

  private final HotKeys hotKeys;
  private final Object caller;
  private final CallDeadline deadline;

  /// Sorted, so that these locks cannot deadlock with each other.
  private final Set<ByteString> keys =
      new TreeSet<>(ByteString.unsignedLexicographicalComparator());

  /// The keys of read conflicts, which are locked although they are not written.
  private final Set<ByteString> readKeys = new HashSet<>();

  private final Set<ByteString> refusedKeys = new HashSet<>();
  private int conflicts;
  private boolean isLocking;
  private boolean hasTimedOut;
  private boolean isSpeculative;
  private boolean hasExpired;
  private boolean hasExtraAttempt;

  /// Its entries in [HotKeys] are the keys whose locks have just expired.
  private record SlowCaller(Object caller) {}

  LockEscalation(HotKeys hotKeys, Object caller, CallDeadline deadline) {
    this.hotKeys = hotKeys;
    this.caller = caller;
    this.deadline = deadline;
  }

  /// The end of all attempts.
  CallDeadline deadline() {
    return deadline;
  }

  /// The keys to lock, in order, for an attempt that begins by using `firstKeys`.
  List<ByteString> keysToLock(Collection<ByteString> firstKeys) {
    if (!hasExpired && !hotKeys.isEmpty()) {
      for (var key : firstKeys) {
        if (keys.size() < KEYS_MAX && isHot(key) && !isSpeculationSuspended(key)) {
          isSpeculative |= keys.add(key);
          isLocking = true;
        }
      }
    }
    return isLocking ? List.copyOf(keys) : List.of();
  }

  /// Whether a key is locked only because earlier calls competed for it. This call may not write
  /// it.
  boolean isSpeculative() {
    return isSpeculative;
  }

  /// Tells the caller's other calls that a lock has expired. May run on any thread.
  void suspendSpeculation(ByteString key) {
    hotKeys.add(new SlowCaller(caller), key);
  }

  boolean isSpeculationSuspended(ByteString key) {
    return hotKeys.contains(new SlowCaller(caller), key);
  }

  /// Further attempts lock only the keys of their own conflicts.
  void onLocksExpired() {
    keys.clear();
    isSpeculative = false;
    hasExtraAttempt |= !hasExpired;
    hasExpired = true;
  }

  /// Returns true once after the first expiry: that attempt might have committed without locks.
  public boolean takeExtraAttempt() {
    boolean isDue = hasExtraAttempt;
    hasExtraAttempt = false;
    return isDue;
  }

  /// Counts a write conflict, except on the empty key, which cannot be the first lock. One is
  /// enough if others already lock the key.
  void onKeyError(KeyError error) {
    var key = error.hasConflict() ? error.getConflict().getKey() : error.getLocked().getKey();
    if (!key.isEmpty()) {
      add(key, LockInfos.isPessimistic(error.getLocked()));
    }
  }

  /// Transactions that validate the same read take turns through the lock of one key.
  void onReadConflict(RecordedReads.@Nullable Conflict conflict) {
    if (conflict != null && !refusedKeys.contains(conflict.key())) {
      readKeys.add(conflict.key());
      add(conflict.key(), conflict.hasYielded());
    }
  }

  private void add(ByteString key, boolean locksAtOnce) {
    if (keys.size() < KEYS_MAX) {
      keys.add(key);
      conflicts++;
      isLocking |= locksAtOnce || conflicts >= CONFLICTS_BEFORE_LOCKING || isHot(key);
    }
  }

  /// Returns whether another attempt can do without this lock: a client may be allowed to read a
  /// key but not to lock it.
  boolean onRefused(ByteString key) {
    keys.remove(key);
    hotKeys.remove(caller, key);
    return readKeys.contains(key) && refusedKeys.add(key);
  }

  /// Whether the caller has just had to queue for the key.
  boolean isHot(ByteString key) {
    return hotKeys.contains(caller, key);
  }

  /// Another transaction committed the key while an attempt waited for its lock.
  void onContended(ByteString key) {
    hotKeys.add(caller, key);
  }

  /// An attempt has locked the key, and then not written it.
  void onNotWritten(ByteString key) {
    if (!readKeys.contains(key)) {
      keys.remove(key);
    }
    hotKeys.remove(caller, key);
  }

  void onQueueTimeout(ByteString key) {
    onContended(key);
    hasTimedOut = true;
  }

  /// Whether an attempt has left a lock queue because too little time was left.
  public boolean hasTimedOut() {
    return hasTimedOut;
  }
}
