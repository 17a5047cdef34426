package dev.cairn.engine.replicated;

import dev.cairn.engine.ColumnFamily;

/// One change to a Region's data. Keys are client keys. Arrays are not copied and must not be
/// modified afterwards.
@SuppressWarnings("ArrayRecordComponent") // only copied into a log entry, never compared
public sealed interface Mutation {
  /// The column family that it changes.
  ColumnFamily family();

  /// The key that it changes, or the start of its range.
  default byte[] firstKey() {
    return switch (this) {
      case Put put -> put.key();
      case Delete delete -> delete.key();
      case DeleteRange range -> range.start();
    };
  }

  /// Sets a value.
  record Put(ColumnFamily family, byte[] key, byte[] value) implements Mutation {}

  /// Deletes a key if it exists.
  record Delete(ColumnFamily family, byte[] key) implements Mutation {}

  /// Deletes the keys from `start` (inclusive) to `end` (exclusive; empty means the Region's end).
  record DeleteRange(ColumnFamily family, byte[] start, byte[] end) implements Mutation {}
}
