package dev.cairn.mvcc.command;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.RequestMemory;
import dev.cairn.mvcc.concurrency.WaiterManager;
import dev.cairn.mvcc.read.ConcurrencyManager;
import dev.cairn.mvcc.read.MvccReader;
import dev.cairn.mvcc.read.Version;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.SharedLock;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kvproto.kvrpcpb.KeyError;
import org.jspecify.annotations.Nullable;

/// Gives one command its reads and buffers its writes. A command does not see its own writes,
/// except to shared locks.
///
/// The values and locks that it reads count as its response, and its writes as its log entry. Any
/// method may thus end the command, as [RequestMemory] describes. Not thread-safe.
public final class MvccTxn {
  private final MvccReader reader;
  private final ConcurrencyManager concurrencyManager;
  private final ConcurrencyManager.LockGuard lockGuard;
  private final MemoryState memoryState;
  private final RequestMemory memory;
  private final long entryBytesMax;
  private final Set<Key> keysLockedInEngine = new HashSet<>();
  private final List<Mutation> mutations = new ArrayList<>();
  private final Map<Key, Lock> pessimisticLocks = new LinkedHashMap<>();
  private final List<Key> changedLockKeys = new ArrayList<>();
  private final List<Key> releasedKeys = new ArrayList<>();
  private final Map<Key, SharedLockState> sharedLocks = new HashMap<>();
  private WaiterManager.@Nullable Wait lockWait;

  /// The key whose lock was read last, and the loaded bytes before that.
  private Key currentKey = Key.EMPTY;

  private long loadedBeforeCurrentKey;
  private long currentLockBytes;

  /// A shared lock with this command's changes.
  ///
  /// @param mutationIndex the position of its one mutation, or -1 if it is unchanged
  private record SharedLockState(SharedLock lock, int mutationIndex) {}

  /// A Region's in-memory state, available without reading the engine.
  public interface MemoryState {
    /// The in-memory pessimistic lock on a key, or null.
    @Nullable Lock lock(Key key);

    /// Whether the key has no write record at or after `timestamp`; false if unknown.
    boolean hasNoWriteSince(Key key, long timestamp);

    /// An upper bound on the ts of the key's write records; 0 if unknown.
    long latestWriteTs(Key key);

    /// See [SafePointCheck#key].
    @Nullable KeyError checkSafePoint(Key key, long timestamp);

    /// Whether the max_ts that the command has read so far covers all reads of the Region and is
    /// not ahead of PD.
    boolean isMaxTsReliable();
  }

  /// `lockGuard` receives the locks that readers must see before they reach the engine.
  public MvccTxn(
      MvccReader reader,
      ConcurrencyManager concurrencyManager,
      ConcurrencyManager.LockGuard lockGuard,
      MemoryState memoryState,
      RequestMemory memory,
      long entryBytesMax) {
    this.reader = reader;
    this.concurrencyManager = concurrencyManager;
    this.lockGuard = lockGuard;
    this.memoryState = memoryState;
    this.memory = memory;
    this.entryBytesMax = entryBytesMax;
  }

  MvccReader reader() {
    return reader;
  }

  ConcurrencyManager concurrencyManager() {
    return concurrencyManager;
  }

  ConcurrencyManager.LockGuard lockGuard() {
    return lockGuard;
  }

  boolean isMaxTsReliable() {
    return memoryState.isMaxTsReliable();
  }

  boolean hasNoWriteSince(Key key, long timestamp) {
    return memoryState.hasNoWriteSince(key, timestamp);
  }

  /// The key's newest write record of any kind, or null. It does not position the reader's cursor.
  @Nullable Version latestWrite(Key key) {
    long cachedTs = memoryState.latestWriteTs(key);
    long loaded = memory.loadedBytes();
    var version = cachedTs == 0 ? null : reader.getWriteAt(key, cachedTs);
    // Like the records that a seek passes, it is no part of the response.
    memory.dropLoadsSince(loaded);
    return version != null ? version : reader.seekWrite(key, Timestamps.MAX);
  }

  @Nullable KeyError checkSafePoint(Key key, long timestamp) {
    return memoryState.checkSafePoint(key, timestamp);
  }

  /// The key's lock in the engine or in memory, or null. Call this before changing the lock.
  @Nullable Lock lock(Key key) {
    var state = sharedLocks.get(key);
    if (state != null) {
      return state.lock.holders().isEmpty() ? null : state.lock.toLock();
    }
    if (!key.equals(currentKey)) {
      currentKey = key;
      loadedBeforeCurrentKey = memory.loadedBytes();
    }
    long loaded = memory.loadedBytes();
    var lock = concurrencyManager.lockedKeyFilter().mayBeLocked(key) ? reader.loadLock(key) : null;
    currentLockBytes = memory.loadedBytes() - loaded;
    if (lock != null) {
      keysLockedInEngine.add(key);
      if (lock.isShared()) {
        sharedLocks.put(key, new SharedLockState(lock.shared(), -1));
      }
      return lock;
    }
    return memoryState.lock(key);
  }

  /// Like [#lock(Key)], but of a shared lock that the transaction holds, only its own part.
  @Nullable Lock lock(Key key, long startTs) {
    var lock = lock(key);
    if (lock != null && lock.isShared()) {
      for (var holder : lock.holders()) {
        if (holder.startTs() == startTs) {
          return holder;
        }
      }
    }
    return lock;
  }

  /// The shared lock on a key whose lock was read, or null.
  @Nullable SharedLock sharedLock(Key key) {
    var state = sharedLocks.get(key);
    return state == null ? null : state.lock;
  }

  /// Buffers a lock as a holder of the key's shared lock. The key must have no exclusive lock.
  void putHolder(Key key, Lock holder) {
    var shared = sharedLock(key);
    putSharedLock(key, (shared == null ? SharedLock.EMPTY : shared).with(holder));
  }

  /// Buffers a shared lock for the engine; it never stays in memory. One without holders is
  /// removed.
  void putSharedLock(Key key, SharedLock shared) {
    Mutation mutation =
        shared.holders().isEmpty()
            ? new Mutation.Delete(ColumnFamily.LOCK, key.bytes())
            : new Mutation.Put(ColumnFamily.LOCK, key.bytes(), shared.toLock().encode());
    var state = sharedLocks.get(key);
    int index = state == null ? -1 : state.mutationIndex;
    if (index < 0) {
      index = mutations.size();
      add(mutation);
      changedLockKeys.add(key);
    } else {
      memory.addWrite(sizeOf(mutation) - sizeOf(mutations.set(index, mutation)), entryBytesMax);
    }
    sharedLocks.put(key, new SharedLockState(shared, index));
  }

  /// Replaces a shared lock by an exclusive lock of its only holder.
  void upgradeLock(Key key, Lock lock) {
    sharedLocks.remove(key);
    writeLock(key, lock);
  }

  /// Buffers a lock, or a change to one holder of a shared lock. An exclusive pessimistic lock may
  /// stay in memory unless the engine has a lock on the key.
  void putLock(Key key, Lock lock) {
    if (sharedLocks.containsKey(key)) {
      putHolder(key, lock);
    } else if (lock.isPessimistic() && !keysLockedInEngine.contains(key)) {
      changedLockKeys.add(key);
      pessimisticLocks.put(key, lock);
    } else {
      writeLock(key, lock);
    }
  }

  /// Buffers a lock of any kind for the engine.
  void writeLock(Key key, Lock lock) {
    forgetLock(key);
    changedLockKeys.add(key);
    add(new Mutation.Put(ColumnFamily.LOCK, key.bytes(), lock.encode()));
  }

  /// Removes the transaction's lock. The other holders of a shared lock keep it.
  void removeLock(Key key, long startTs) {
    releasedKeys.add(key);
    if (key.equals(currentKey) && !sharedLocks.containsKey(key)) {
      // No response reports a removed lock, and a commit must not fail for its long primary key.
      memory.dropLoadsSince(loadedBeforeCurrentKey);
      currentLockBytes = 0;
    }
    var shared = sharedLock(key);
    if (shared != null) {
      putSharedLock(key, shared.without(startTs));
      return;
    }
    changedLockKeys.add(key);
    if (keysLockedInEngine.contains(key)) {
      add(new Mutation.Delete(ColumnFamily.LOCK, key.bytes()));
    }
  }

  /// Removes a lock that [#lock(Key)] cannot decode.
  void removeCorruptLock(Key key) {
    keysLockedInEngine.add(key);
    removeLock(key, 0);
  }

  void putValue(Key key, long startTs, byte[] value) {
    add(new Mutation.Put(ColumnFamily.DEFAULT, StoredKeys.version(key, startTs), value));
  }

  void removeValue(Key key, long startTs) {
    add(new Mutation.Delete(ColumnFamily.DEFAULT, StoredKeys.version(key, startTs)));
  }

  /// No response reports the earlier lock of a key that is written, so it stops counting.
  private void forgetLock(Key key) {
    if (currentLockBytes > 0 && key.equals(currentKey) && !sharedLocks.containsKey(key)) {
      memory.dropLoadsSince(memory.loadedBytes() - currentLockBytes);
      currentLockBytes = 0;
    }
  }

  void putWrite(Key key, long commitTs, WriteRecord record) {
    forgetLock(key);
    add(new Mutation.Put(ColumnFamily.WRITE, StoredKeys.version(key, commitTs), record.encode()));
  }

  void removeWrite(Key key, long commitTs) {
    add(new Mutation.Delete(ColumnFamily.WRITE, StoredKeys.version(key, commitTs)));
  }

  private void add(Mutation mutation) {
    memory.addWrite(sizeOf(mutation), entryBytesMax);
    mutations.add(mutation);
  }

  private static long sizeOf(Mutation mutation) {
    long valueBytes = mutation instanceof Mutation.Put put ? put.value().length : 0;
    return mutation.firstKey().length + valueBytes;
  }

  /// Discards all buffered changes.
  void discardChanges() {
    memory.addWrite(-mutations.stream().mapToLong(MvccTxn::sizeOf).sum(), entryBytesMax);
    mutations.clear();
    pessimisticLocks.clear();
    changedLockKeys.clear();
    releasedKeys.clear();
    sharedLocks.clear();
  }

  void setLockWait(WaiterManager.Wait wait) {
    lockWait = wait;
  }

  /// The buffered engine mutations, in order.
  public List<Mutation> mutations() {
    return mutations;
  }

  /// The pessimistic locks to keep in memory if capacity allows.
  public Map<Key, Lock> pessimisticLocks() {
    return pessimisticLocks;
  }

  /// Turns the buffered in-memory pessimistic locks into engine mutations.
  public void persistPessimisticLocks() {
    pessimisticLocks.forEach(this::writeLock);
    pessimisticLocks.clear();
  }

  /// The keys whose locks are added, replaced or removed, in the engine or in memory.
  public List<Key> changedLockKeys() {
    return changedLockKeys;
  }

  /// The keys whose locks are removed.
  public List<Key> releasedKeys() {
    return releasedKeys;
  }

  /// The lock that blocks the command, or null.
  public WaiterManager.@Nullable Wait lockWait() {
    return lockWait;
  }
}
