package dev.cairn.cdc;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Cursor;
import dev.cairn.engine.Snapshot;
import dev.cairn.mvcc.read.ChangeScan;
import dev.cairn.mvcc.record.PairClassifier;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import java.util.ArrayList;
import java.util.List;
import kvproto.cdcpb.Event.Row;
import org.jspecify.annotations.Nullable;

/// Reads what a new subscription has missed: the locks, and then the commits after its checkpoint.
/// One thread at a time.
final class IncrementalScan implements AutoCloseable {
  private static final int STEP_RECORDS = 4_096;
  private static final int STEP_BYTES = 64 << 10;

  private final Snapshot snapshot;
  private final KeyRange range;
  private final PairClassifier classifier;
  private final long checkpoint;
  private final RowReader reader;
  private final List<Row> rows = new ArrayList<>();
  private @Nullable Cursor locks;
  private @Nullable ChangeScan commits;
  private long bytes;

  record Step(List<Row> rows, boolean isLast) {}

  /// Takes over the snapshot.
  IncrementalScan(Snapshot snapshot, KeyRange range, PairClassifier classifier, long checkpoint) {
    this.snapshot = snapshot;
    this.range = range;
    this.classifier = classifier;
    this.checkpoint = checkpoint;
    this.reader = new RowReader(snapshot);
  }

  Step step() {
    boolean hasMore = true;
    for (int i = 0; hasMore && i < STEP_RECORDS && bytes < STEP_BYTES; i++) {
      if (commits == null) {
        nextLock();
      } else {
        hasMore = commits.step(this::onVersion);
      }
    }
    var step = new Step(List.copyOf(rows), !hasMore);
    rows.clear();
    bytes = 0;
    return step;
  }

  private void nextLock() {
    boolean found;
    if (locks == null) {
      locks = snapshot.cursor(ColumnFamily.LOCK, range);
      found = locks.seekToFirst();
    } else {
      found = locks.next();
    }
    if (!found) {
      commits = new ChangeScan(snapshot, range, classifier, checkpoint);
      return;
    }
    var lock = LockTable.changeAt(locks, classifier);
    if (lock != null) {
      add(reader.prewrite(Key.of(locks.key()), lock, null));
    }
  }

  private void onVersion(byte[] versionKey, WriteRecord record, boolean isNew) {
    if (isNew) {
      add(
          reader.committed(
              StoredKeys.key(versionKey), StoredKeys.timestamp(versionKey), record, null));
    }
  }

  private void add(Row row) {
    rows.add(row);
    bytes += row.getSerializedSize();
  }

  @Override
  public void close() {
    if (locks != null) {
      locks.close();
    }
    if (commits != null) {
      commits.close();
    }
    snapshot.close();
  }
}
