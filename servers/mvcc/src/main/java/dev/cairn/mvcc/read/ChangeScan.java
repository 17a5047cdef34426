package dev.cairn.mvcc.read;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Cursor;
import dev.cairn.engine.Reads;
import dev.cairn.mvcc.record.PairClassifier;
import dev.cairn.mvcc.record.RecordException;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import org.jspecify.annotations.Nullable;

/// Finds the puts and deletions after a checkpoint, for log backup and change feeds. It visits keys
/// in order, and each key's versions from the newest through the one that the checkpoint sees. Not
/// thread-safe; must be closed.
public final class ChangeScan implements AutoCloseable {
  /// Seeks past a key's old versions after stepping over this many.
  private static final int SEEK_BOUND = 8;

  private final Cursor cursor;
  private final PairClassifier classifier;
  private final long checkpoint;
  private boolean hasMore;
  private int skipped;
  private @Nullable Key finished;

  /// Receives a version.
  public interface Visitor {
    /// @param isNew whether it was committed after the checkpoint
    void visit(byte[] versionKey, WriteRecord record, boolean isNew);

    /// Receives a record that cannot be decoded. The scan goes on unless this throws.
    default void visitCorrupt(byte[] versionKey, RecordException problem) {
      throw problem;
    }
  }

  public ChangeScan(Reads reads, KeyRange range, PairClassifier classifier, long checkpoint) {
    this.cursor = reads.cursor(ColumnFamily.WRITE, range);
    this.classifier = classifier;
    this.checkpoint = checkpoint;
  }

  /// Reads one record, so that the caller can pause anywhere. Returns false at the end, after which
  /// it must not be called again.
  public boolean step(Visitor visitor) {
    if (finished != null
        && skipped++ == SEEK_BOUND
        && StoredKeys.isVersionOf(cursor.key(), finished)) {
      hasMore = cursor.seek(StoredKeys.version(finished, 0));
    } else {
      hasMore = hasMore ? cursor.next() : cursor.seekToFirst();
    }
    if (!hasMore) {
      return false;
    }
    byte[] key = cursor.key();
    if (classifier.hasTxnShape(ColumnFamily.WRITE, key)
        && (finished == null || !StoredKeys.isVersionOf(key, finished))) {
      WriteRecord record;
      try {
        record = WriteRecord.decode(key, cursor.value());
      } catch (RecordException problem) {
        visitor.visitCorrupt(key, problem);
        return true;
      }
      if (record.kind().isChange()) {
        boolean isNew = Timestamps.isAfter(StoredKeys.timestamp(key), checkpoint);
        finished = isNew ? null : StoredKeys.key(key);
        skipped = 0;
        visitor.visit(key, record, isNew);
      }
    }
    return true;
  }

  @Override
  public void close() {
    cursor.close();
  }
}
