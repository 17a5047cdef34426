package dev.cairn.engine;

import dev.cairn.base.bytes.KeyRange;

/// A list of changes that is applied atomically and in order. Not thread-safe; must be closed.
public interface WriteBatch extends AutoCloseable {
  /// Sets a value. The arrays are copied.
  void put(ColumnFamily family, byte[] key, byte[] value);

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
