package dev.cairn.mvcc.command;

import dev.cairn.base.bytes.Key;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.mvcc.flow.LockWaits;
import dev.cairn.mvcc.read.MemoryLocks;
import dev.cairn.mvcc.read.Versions;
import dev.cairn.mvcc.record.CommitRecord;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.StoredKeys;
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
public final class Workspace {
  private final Versions versions;
  private final MemoryLocks memory;
  private final MemoryLocks.Holding held;
  private final Memory known;
  private final Set<Key> inEngine = new HashSet<>();
  private final List<Mutation> mutations = new ArrayList<>();
  private final Map<Key, Lock> pessimistic = new LinkedHashMap<>();
  private final List<Key> changed = new ArrayList<>();
  private final List<Key> released = new ArrayList<>();
  private LockWaits.@Nullable Edge obstacle;

  /// A Region's in-memory state, available without reading the engine.
  public interface Memory {
    /// The in-memory pessimistic lock on a key, or null.
    @Nullable Lock lock(Key key);

    /// Whether the key has no write record at or after `timestamp`; false if unknown.
    boolean isUntouchedSince(Key key, long timestamp);

    /// See [SafePointCheck#key].
    @Nullable KeyError checkSafePoint(Key key, long timestamp);
  }

  /// `lockGuard` receives the locks that readers must see before they reach the engine.
  public Workspace(Versions versions, MemoryLocks memory, MemoryLocks.Holding held, Memory known) {
    this.versions = versions;
    this.memory = memory;
    this.held = held;
    this.known = known;
  }

  Versions versions() {
    return versions;
  }

  MemoryLocks memory() {
    return memory;
  }

  MemoryLocks.Holding held() {
    return held;
  }

  boolean isUntouchedSince(Key key, long timestamp) {
    return known.isUntouchedSince(key, timestamp);
  }

  @Nullable KeyError checkSafePoint(Key key, long timestamp) {
    return known.checkSafePoint(key, timestamp);
  }

  /// The key's lock in the engine or in memory, or null. Call this before changing the lock.
  @Nullable Lock lock(Key key) {
    var lock = memory.inEngine().mayBe(key) ? versions.lock(key) : null;
    if (lock != null) {
      inEngine.add(key);
      return lock;
    }
    return known.lock(key);
  }

  /// Buffers a lock. A pessimistic one may stay in memory unless the engine has a lock on the key.
  void putLock(Key key, Lock lock) {
    if (lock.isPessimistic() && !inEngine.contains(key)) {
      changed.add(key);
      pessimistic.put(key, lock);
    } else {
      writeLock(key, lock);
    }
  }

  /// Buffers a lock of any kind for the engine.
  void writeLock(Key key, Lock lock) {
    changed.add(key);
    mutations.add(new Mutation.Put(ColumnFamily.LOCK, key.bytes(), lock.encode()));
  }

  void removeLock(Key key) {
    changed.add(key);
    released.add(key);
    if (inEngine.contains(key)) {
      mutations.add(new Mutation.Delete(ColumnFamily.LOCK, key.bytes()));
    }
  }

  void putValue(Key key, long startTs, byte[] value) {
    mutations.add(new Mutation.Put(ColumnFamily.DEFAULT, StoredKeys.version(key, startTs), value));
  }

  void removeValue(Key key, long startTs) {
    mutations.add(new Mutation.Delete(ColumnFamily.DEFAULT, StoredKeys.version(key, startTs)));
  }

  void putRecord(Key key, long commitTs, CommitRecord record) {
    mutations.add(
        new Mutation.Put(ColumnFamily.WRITE, StoredKeys.version(key, commitTs), record.encode()));
  }

  void removeRecord(Key key, long commitTs) {
    mutations.add(new Mutation.Delete(ColumnFamily.WRITE, StoredKeys.version(key, commitTs)));
  }

  /// Discards all buffered changes.
  void changeNothing() {
    mutations.clear();
    pessimistic.clear();
    changed.clear();
    released.clear();
  }

  void isBlockedBy(LockWaits.Edge lock) {
    obstacle = lock;
  }

  /// The buffered engine mutations, in order.
  public List<Mutation> mutations() {
    return mutations;
  }

  /// The pessimistic locks to keep in memory if capacity allows.
  public Map<Key, Lock> pessimistic() {
    return pessimistic;
  }

  /// Turns the buffered in-memory pessimistic locks into engine mutations.
  public void writePessimistic() {
    pessimistic.forEach(this::writeLock);
    pessimistic.clear();
  }

  /// The keys whose locks are added, replaced or removed, in the engine or in memory.
  public List<Key> changed() {
    return changed;
  }

  /// The keys whose locks are removed.
  public List<Key> released() {
    return released;
  }

  /// The lock wait that blocks the command, or null.
  public LockWaits.@Nullable Edge obstacle() {
    return obstacle;
  }
}
