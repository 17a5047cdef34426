package dev.cairn.mvcc.command;

import dev.cairn.base.bytes.Key;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.mvcc.concurrency.WaiterManager;
import dev.cairn.mvcc.read.ConcurrencyManager;
import dev.cairn.mvcc.read.MvccReader;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kvproto.kvrpcpb.KeyError;
import org.jspecify.annotations.Nullable;

/// Gives one command its reads and buffers its writes. A command does not see its own writes. Not
/// thread-safe.
public final class MvccTxn {
  private final MvccReader reader;
  private final ConcurrencyManager concurrencyManager;
  private final ConcurrencyManager.LockGuard lockGuard;
  private final MemoryState memoryState;
  private final Set<Key> keysLockedInEngine = new HashSet<>();
  private final List<Mutation> mutations = new ArrayList<>();
  private final Map<Key, Lock> pessimisticLocks = new LinkedHashMap<>();
  private final List<Key> changedLockKeys = new ArrayList<>();
  private final List<Key> releasedKeys = new ArrayList<>();
  private WaiterManager.@Nullable Edge blockingLock;

  /// A Region's in-memory state, available without reading the engine.
  public interface MemoryState {
    /// The in-memory pessimistic lock on a key, or null.
    @Nullable Lock lock(Key key);

    /// Whether the key has no write record at or after `timestamp`; false if unknown.
    boolean hasNoWriteSince(Key key, long timestamp);

    /// See [SafePointCheck#key].
    @Nullable KeyError checkSafePoint(Key key, long timestamp);
  }

  /// `lockGuard` receives the locks that readers must see before they reach the engine.
  public MvccTxn(
      MvccReader reader,
      ConcurrencyManager concurrencyManager,
      ConcurrencyManager.LockGuard lockGuard,
      MemoryState memoryState) {
    this.reader = reader;
    this.concurrencyManager = concurrencyManager;
    this.lockGuard = lockGuard;
    this.memoryState = memoryState;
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

  boolean hasNoWriteSince(Key key, long timestamp) {
    return memoryState.hasNoWriteSince(key, timestamp);
  }

  @Nullable KeyError checkSafePoint(Key key, long timestamp) {
    return memoryState.checkSafePoint(key, timestamp);
  }

  /// The key's lock in the engine or in memory, or null. Call this before changing the lock.
  @Nullable Lock lock(Key key) {
    var lock = concurrencyManager.lockedKeyFilter().mayBeLocked(key) ? reader.loadLock(key) : null;
    if (lock != null) {
      keysLockedInEngine.add(key);
      return lock;
    }
    return memoryState.lock(key);
  }

  /// Buffers a lock. A pessimistic one may stay in memory unless the engine has a lock on the key.
  void putLock(Key key, Lock lock) {
    if (lock.isPessimistic() && !keysLockedInEngine.contains(key)) {
      changedLockKeys.add(key);
      pessimisticLocks.put(key, lock);
    } else {
      writeLock(key, lock);
    }
  }

  /// Buffers a lock of any kind for the engine.
  void writeLock(Key key, Lock lock) {
    changedLockKeys.add(key);
    mutations.add(new Mutation.Put(ColumnFamily.LOCK, key.bytes(), lock.encode()));
  }

  void removeLock(Key key) {
    changedLockKeys.add(key);
    releasedKeys.add(key);
    if (keysLockedInEngine.contains(key)) {
      mutations.add(new Mutation.Delete(ColumnFamily.LOCK, key.bytes()));
    }
  }

  void putValue(Key key, long startTs, byte[] value) {
    mutations.add(new Mutation.Put(ColumnFamily.DEFAULT, StoredKeys.version(key, startTs), value));
  }

  void removeValue(Key key, long startTs) {
    mutations.add(new Mutation.Delete(ColumnFamily.DEFAULT, StoredKeys.version(key, startTs)));
  }

  void putWrite(Key key, long commitTs, WriteRecord record) {
    mutations.add(
        new Mutation.Put(ColumnFamily.WRITE, StoredKeys.version(key, commitTs), record.encode()));
  }

  void removeWrite(Key key, long commitTs) {
    mutations.add(new Mutation.Delete(ColumnFamily.WRITE, StoredKeys.version(key, commitTs)));
  }

  /// Discards all buffered changes.
  void discardChanges() {
    mutations.clear();
    pessimisticLocks.clear();
    changedLockKeys.clear();
    releasedKeys.clear();
  }

  void setBlockingLock(WaiterManager.Edge lock) {
    blockingLock = lock;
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

  /// The lock wait that blocks the command, or null.
  public WaiterManager.@Nullable Edge blockingLock() {
    return blockingLock;
  }
}
