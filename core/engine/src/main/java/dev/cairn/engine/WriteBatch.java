package dev.cairn.engine;

import dev.cairn.base.bytes.KeyRange;
import java.nio.ByteBuffer;

/// A list of changes that is applied atomically and in order. Not thread-safe; must be closed.
public interface WriteBatch extends AutoCloseable {
  /// Sets a value. The arrays are copied.
  void put(ColumnFamily family, byte[] key, byte[] value);

  /// Sets a value to a copy of the remaining bytes of `value`, and does not move its position.
  default void put(ColumnFamily family, byte[] key, ByteBuffer value) {
    byte[] bytes = new byte[value.remaining()];
    value.get(value.position(), bytes);
    put(family, key, bytes);
  }

  /// Deletes a key if it exists.
  void delete(ColumnFamily family, byte[] key);

  /// Removes every key of the range.
  void deleteRange(ColumnFamily family, KeyRange range);

  /// The number of changes.
  int count();

  /// The approximate size in bytes.
  long sizeBytes();

  /// Empties the batch for reuse.
  void clear();

  @Override
  void close();
}
