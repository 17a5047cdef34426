package dev.cairn.cdc;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Cursor;
import dev.cairn.engine.Snapshot;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.mvcc.read.ChangeScan;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.PairClassifier;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import java.util.ArrayList;
import java.util.List;
import kvproto.cdcpb.Event.Row;
import org.jspecify.annotations.Nullable;

/// Reads what a new subscription to transactional keys has missed: the locks, and then the commits
/// after its checkpoint.
final class IncrementalScan implements FeedScan {
  private final TxnSubscription subscription;
  private final Snapshot snapshot;
  private final KeyRange range;
  private final PairClassifier classifier;
  private final boolean readsCommits;
  private final RowReader reader;
  private final List<Row> rows = new ArrayList<>();
  private @Nullable Cursor locks;
  private @Nullable ChangeScan commits;
  private long bytes;

  /// Takes over the snapshot.
  IncrementalScan(
      TxnSubscription subscription,
      Snapshot snapshot,
      PairClassifier classifier,
      boolean readsCommits) {
    this.subscription = subscription;
    this.snapshot = snapshot;
    this.range = subscription.range();
    this.classifier = classifier;
    this.readsCommits = readsCommits;
    this.reader = new RowReader(snapshot, /* isLive= */ false);
  }

  @Override
  public boolean read() {
    boolean hasMore = true;
    for (int i = 0; hasMore && i < STEP_RECORDS && bytes < STEP_BYTES; i++) {
      hasMore = commits == null ? nextLock() : commits.step(this::onVersion);
    }
    return !hasMore;
  }

  @Override
  public void send(RegionView view, boolean isLast) {
    rows.forEach(row -> subscription.addScanned(row, view));
    rows.clear();
    bytes = 0;
    if (isLast) {
      subscription.finishScan();
    }
    subscription.flush(view);
  }

  /// Returns false at the end of the scan.
  private boolean nextLock() {
    boolean found;
    if (locks == null) {
      locks = snapshot.cursor(ColumnFamily.LOCK, range);
      found = locks.seekToFirst();
    } else {
      found = locks.next();
    }
    if (!found) {
      if (readsCommits) {
        commits = new ChangeScan(snapshot, range, classifier, subscription.checkpoint());
      }
      return readsCommits;
    }
    var key = Key.of(locks.key());
    if (classifier.hasTxnShape(ColumnFamily.LOCK, key.bytes())) {
      var lock = Lock.tryDecode(key, locks.value());
      if (lock != null && ChangeLock.FILTER.matches(lock)) {
        add(reader.prewrite(key, lock, null));
      }
    }
    return true;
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
