package dev.cairn.mvcc.record;

import dev.cairn.base.bytes.MemComparable;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.RawFormat;

/// Tells raw pairs from transactional data.
///
/// API V2 has a prefix for raw keys, and V1TTL has no transactions. In API V1 both share one key
/// space: in `write` and `lock` the shape of the key decides, and a pair in `default` is
/// transactional only if a write record or a lock refers to it.
public record PairClassifier(RawFormat format) {
  /// Whether a transaction could have written `key`. Exact, except for `default` in API V1.
  public boolean hasTxnShape(ColumnFamily family, byte[] key) {
    return switch (format) {
      case V1TTL -> false;
      case V2 -> key.length > 0 && key[0] != 'r';
      case V1 ->
          family == ColumnFamily.LOCK
              ? MemComparable.isEncoded(key)
              : key.length > Long.BYTES && MemComparable.isEncoded(key, key.length - Long.BYTES);
    };
  }
}
