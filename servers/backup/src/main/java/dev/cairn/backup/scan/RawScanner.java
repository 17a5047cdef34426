package dev.cairn.backup.scan;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Cursor;
import dev.cairn.engine.Reads;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.PairClassifier;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import java.util.List;
import java.util.function.Consumer;

/// Reads the raw pairs of a range.
public final class RawScanner {
  private static final List<ColumnFamily> FAMILIES =
      List.of(ColumnFamily.DEFAULT, ColumnFamily.LOCK, ColumnFamily.WRITE);

  private RawScanner() {}

  /// Passes each raw pair to `sink`, in key order within each column family.
  public static void scan(
      Reads reads, KeyRange range, RawFormat format, Consumer<BackupRecord> sink) {
    var classifier = new PairClassifier(format);
    try (var writes = reads.cursor(ColumnFamily.WRITE, range)) {
      for (var family : FAMILIES) {
        boolean needsReference = format == RawFormat.V1 && family == ColumnFamily.DEFAULT;
        try (var cursor = reads.cursor(family, range)) {
          for (boolean more = cursor.seekToFirst(); more; more = cursor.next()) {
            byte[] key = cursor.key();
            if (!classifier.hasTxnShape(family, key)
                || (needsReference && !isTxnValue(key, writes, reads))) {
              sink.accept(new BackupRecord.Raw(family, Key.of(key), cursor.value()));
            }
          }
        }
      }
    }
  }

  /// Whether a write record or a lock refers to this key of `default`.
  private static boolean isTxnValue(byte[] valueKey, Cursor writes, Reads reads) {
    var key = StoredKeys.key(valueKey);
    long startTs = StoredKeys.timestamp(valueKey);
    // Newer versions sort first, so this visits those from the start ts on, oldest first.
    for (boolean more = writes.seekForPrevious(valueKey);
        more && StoredKeys.isVersionOf(writes.key(), key);
        more = writes.previous()) {
      if (WriteRecord.decode(writes.key(), writes.value()).startTs() == startTs) {
        return true;
      }
    }
    byte[] lock = reads.get(ColumnFamily.LOCK, key.bytes());
    return lock != null && Lock.decode(key, lock).startTs() == startTs;
  }
}
