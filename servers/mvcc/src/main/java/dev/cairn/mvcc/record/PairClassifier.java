package dev.cairn.mvcc.record;

import dev.cairn.base.bytes.MemComparable;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.RawFormat;
import java.util.List;
import java.util.function.Predicate;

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

  /// Tests which mutations of one applied write change raw pairs. Every range deletion does.
  public Predicate<Mutation> rawIn(List<Mutation> write) {
    // A transaction never changes `default` without a lock or a write record in the same write.
    boolean isTxn = format != RawFormat.V1 || write.stream().anyMatch(this::isLockOrWriteRecord);
    return mutation -> !isTxn || !hasTxnShape(mutation);
  }

  private boolean hasTxnShape(Mutation mutation) {
    return switch (mutation) {
      case Mutation.Put(var family, var key, _) -> hasTxnShape(family, key);
      case Mutation.Delete(var family, var key) -> hasTxnShape(family, key);
      case Mutation.DeleteRange _ -> false;
    };
  }

  private boolean isLockOrWriteRecord(Mutation mutation) {
    return mutation.family() != ColumnFamily.DEFAULT && hasTxnShape(mutation);
  }
}
