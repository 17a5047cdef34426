package dev.cairn.coprocessor.storage;

import dev.cairn.base.bytes.KeyRange;

/// The data of one request: the versions of one Region that are visible at its timestamp. Keys are
/// the client's keys, without a keyspace prefix.
public interface KvSource {
  /// Opens a cursor over a range of the request. At most one is open at a time.
  KvCursor open(KeyRange range, Order order, boolean keysOnly);

  /// The order in which a cursor returns keys.
  enum Order {
    ASCENDING,
    DESCENDING
  }
}
