package dev.cairn.multiraft.apply;

import static dev.cairn.engine.ColumnFamily.LOCK;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.CacheMissException;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.CorruptDataException;
import dev.cairn.engine.Engine;
import dev.cairn.engine.WriteBatch;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/// A write batch that leaves out the locks that it both puts and deletes. A follower applies most
/// prewrites together with their commits, and locks are up to two thirds of their changes.
///
/// Until [#write], nothing else may put a lock on a key of the batch. Not thread-safe.
final class LockMergingBatch implements WriteBatch {
  private final Engine engine;
  private final WriteBatch batch;

  /// The last change of each key that has had a lock put; empty for a deletion. These follow the
  /// changes in [#batch].
  private final Map<Key, Optional<ByteBuffer>> locks = new LinkedHashMap<>();

  private long lockBytes;

  LockMergingBatch(Engine engine) {
    this.engine = engine;
    this.batch = engine.batch();
  }

  @Override
  public void put(ColumnFamily family, byte[] key, byte[] value) {
    if (family == LOCK) {
      put(family, key, ByteBuffer.wrap(value));
    } else {
      batch.put(family, key, value);
    }
  }

  @Override
  public void put(ColumnFamily family, byte[] key, ByteBuffer value) {
    if (family == LOCK) {
      var copy = ByteBuffer.allocate(value.remaining());
      copy.put(0, value, value.position(), value.remaining());
      locks.put(Key.of(key.clone()), Optional.of(copy));
      lockBytes += key.length + copy.remaining();
    } else {
      batch.put(family, key, value);
    }
  }

  @Override
  public void delete(ColumnFamily family, byte[] key) {
    if (family != LOCK || locks.replace(Key.of(key), Optional.empty()) == null) {
      batch.delete(family, key);
    }
  }

  @Override
  public void deleteRange(ColumnFamily family, KeyRange range) {
    if (family == LOCK) {
      locks.keySet().removeIf(range::contains);
    }
    batch.deleteRange(family, range);
  }

  @Override
  public int count() {
    return batch.count() + locks.size();
  }

  @Override
  public long sizeBytes() {
    return batch.sizeBytes() + lockBytes;
  }

  /// Writes the changes to the engine, and empties the batch.
  void write() {
    locks.forEach((key, lock) -> {
      if (lock.isPresent()) {
        batch.put(LOCK, key.bytes(), lock.get());
      } else if (mayHaveOlderLock(key)) {
        batch.delete(LOCK, key.bytes());
      }
    });
    if (batch.count() > 0) {
      engine.write(batch);
    }
    clear();
  }

  /// Does not wait for the disk.
  private boolean mayHaveOlderLock(Key key) {
    try {
      return engine.cached().get(LOCK, key.bytes()) != null;
    } catch (CacheMissException | CorruptDataException _) {
      return true;
    }
  }

  @Override
  public void clear() {
    batch.clear();
    locks.clear();
    lockBytes = 0;
  }

  @Override
  public void close() {
    batch.close();
  }
}
