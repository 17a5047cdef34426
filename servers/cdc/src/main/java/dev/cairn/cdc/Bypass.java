package dev.cairn.cdc;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.mvcc.record.PairClassifier;
import dev.cairn.mvcc.record.RecordException;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A change outside transactions, which a scan from a later checkpoint does not find: an import,
/// whose records have equal start and commit ts, or a range deletion. A feed that observes one
/// needs no break from PD.
///
/// @param commitTs 0 for a range deletion
record Bypass(KeyRange range, long commitTs) {
  /// Null for any other write.
  static @Nullable Bypass of(List<Mutation> write, PairClassifier classifier) {
    var imported = new TreeSet<Key>();
    long oldest = Long.MAX_VALUE;
    for (var mutation : write) {
      if (mutation instanceof Mutation.DeleteRange(var family, var start, var end)
          && family == ColumnFamily.WRITE
          && (end.length == 0 || Arrays.compareUnsigned(start, end) < 0)) {
        return new Bypass(new KeyRange(Key.of(start), Key.of(end)), 0);
      }
      if (mutation instanceof Mutation.Put(var family, var key, var value)
          && family == ColumnFamily.WRITE
          && classifier.hasTxnShape(family, key)) {
        if (!isImport(key, value)) {
          return null;
        }
        imported.add(StoredKeys.key(key));
        oldest = Math.min(oldest, StoredKeys.timestamp(key));
      }
    }
    return imported.isEmpty()
        ? null
        : new Bypass(new KeyRange(imported.first(), imported.last().next()), oldest);
  }

  private static boolean isImport(byte[] key, byte[] value) {
    try {
      var record = WriteRecord.decode(key, value);
      return record.kind().isChange()
          && record.gcFence() == null
          && record.startTs() == StoredKeys.timestamp(key);
    } catch (RecordException _) {
      return false;
    }
  }

  boolean isDeletion() {
    return commitTs == 0;
  }

  /// An ingest comes in parts, in key order. This includes those that were not observed.
  Bypass withLaterParts() {
    return isDeletion() ? this : new Bypass(new KeyRange(range.start(), Key.EMPTY), commitTs);
  }

  String describe() {
    return isDeletion()
        ? "a range of keys was deleted with its history"
        : "keys were imported at a timestamp that the feed has passed";
  }
}
