package dev.cairn.server.raw;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Cursor;
import dev.cairn.engine.Reads;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.mvcc.read.TxnValues;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Turns a raw range deletion into deletions of the gaps between the values of transactions.
///
/// A value never sorts before its lock or write record, so the search skips all pairs up to the
/// next such record. A range without any costs two seeks, and stays one deletion. For one use; must
/// be closed.
final class RangeDeletionPlanner implements AutoCloseable {
  /// Bounds the time for which transactions wait.
  private static final int EXAMINED_KEYS_MAX = 4_096;

  private static final int PLAN_BYTES_TARGET = 256 << 10;

  /// A gap up to this size is deleted key by key, since many range tombstones slow reads down.
  private static final int SMALL_GAP_BYTES = 1_024;

  private static final int MUTATION_OVERHEAD_BYTES = 16;

  private final KeyRange range;
  private final boolean namesMissingKeys;
  private final TxnValues txnValues;
  private final AscendingKeys writes;
  private final AscendingKeys locks;
  private final AscendingKeys candidates;
  private final AscendingKeys gapKeys;
  private final List<Mutation> deletions = new ArrayList<>();
  private long bytes;

  /// @param namesMissingKeys whether the deletions must also cover keys that do not exist
  RangeDeletionPlanner(Reads snapshot, KeyRange range, boolean namesMissingKeys) {
    this.namesMissingKeys = namesMissingKeys;
    var records = new KeyRange(withoutTimestamp(range.start()), range.end());
    this.range = range;
    this.txnValues = new TxnValues(snapshot, records);
    this.writes = new AscendingKeys(snapshot.cursor(ColumnFamily.WRITE, records));
    this.locks = new AscendingKeys(snapshot.cursor(ColumnFamily.LOCK, records));
    this.candidates = new AscendingKeys(snapshot.cursor(ColumnFamily.DEFAULT, range));
    this.gapKeys = new AscendingKeys(snapshot.cursor(ColumnFamily.DEFAULT, range));
  }

  /// Plans the whole range, or as much of its beginning as one request may cover.
  RawOnlyPlan plan(long entryBytesMax) {
    long bytesTarget = bytesTarget(entryBytesMax);
    var gapStart = range.start();
    int examined = 0;
    for (var key = firstCandidate(gapStart); key != null; key = firstCandidate(key.next())) {
      if (txnValues.contains(key.bytes())) {
        deleteGap(new KeyRange(gapStart, key));
        gapStart = key.next();
      }
      if (++examined == EXAMINED_KEYS_MAX || bytes >= bytesTarget) {
        deleteGap(new KeyRange(gapStart, key.next()));
        return RawOnlyPlan.writing(deletions, key);
      }
    }
    if (gapStart.equals(range.start())) {
      deleteAtOnce(range);
    } else {
      deleteGap(new KeyRange(gapStart, range.end()));
    }
    return RawOnlyPlan.writing(deletions, null);
  }

  /// The same for `lock` or `write`. It deletes key by key, because the latch does not keep
  /// transactions from adding a record to a gap.
  static RawOnlyPlan planAmongRecords(
      Reads snapshot, ColumnFamily family, KeyRange range, long entryBytesMax) {
    var deletions = new ArrayList<Mutation>();
    long bytes = 0;
    int examined = 0;
    try (var cursor = snapshot.cursor(family, range)) {
      for (boolean more = cursor.seekToFirst(); more; more = cursor.next()) {
        byte[] key = cursor.key();
        if (!TxnValues.mayContain(family, key)) {
          deletions.add(new Mutation.Delete(family, key));
          bytes += key.length + MUTATION_OVERHEAD_BYTES;
        }
        if (++examined == EXAMINED_KEYS_MAX || bytes >= bytesTarget(entryBytesMax)) {
          return RawOnlyPlan.writing(deletions, Key.of(key));
        }
      }
    }
    return RawOnlyPlan.writing(deletions, null);
  }

  private static long bytesTarget(long entryBytesMax) {
    return Math.min(PLAN_BYTES_TARGET, entryBytesMax / 2);
  }

  /// The first key from `from` on that may hold the value of a transaction.
  private @Nullable Key firstCandidate(Key from) {
    var owner = withoutTimestamp(from);
    var write = writes.ceiling(owner);
    var lock = locks.ceiling(owner);
    var record = write == null || (lock != null && lock.compareTo(write) < 0) ? lock : write;
    return record == null ? null : candidates.ceiling(record.compareTo(from) > 0 ? record : from);
  }

  private void deleteGap(KeyRange gap) {
    if (namesMissingKeys && !gap.start().equals(gap.end())) {
      deleteAtOnce(gap);
      return;
    }
    var single = new ArrayList<Mutation>();
    int gapBytes = 0;
    for (var key = gapKeys.ceiling(gap.start());
        key != null && gap.contains(key);
        key = gapKeys.ceiling(key.next())) {
      gapBytes += key.length() + MUTATION_OVERHEAD_BYTES;
      if (gapBytes > SMALL_GAP_BYTES) {
        deleteAtOnce(gap);
        return;
      }
      single.add(new Mutation.Delete(ColumnFamily.DEFAULT, key.bytes()));
    }
    deletions.addAll(single);
    bytes += gapBytes;
  }

  private void deleteAtOnce(KeyRange gap) {
    deletions.add(
        new Mutation.DeleteRange(ColumnFamily.DEFAULT, gap.start().bytes(), gap.end().bytes()));
    bytes += (long) gap.start().length() + gap.end().length() + MUTATION_OVERHEAD_BYTES;
  }

  private static Key withoutTimestamp(Key key) {
    return Key.of(MemComparable.withoutWhatFollows(key.bytes()));
  }

  @Override
  public void close() {
    txnValues.close();
    List.of(writes, locks, candidates, gapKeys).forEach(keys -> keys.cursor.close());
  }

  /// A cursor that only moves forward, so that it passes each deleted key at most once.
  private static final class AscendingKeys {
    private final Cursor cursor;
    private boolean hasStarted;

    AscendingKeys(Cursor cursor) {
      this.cursor = cursor;
    }

    /// The first key from `from` on, which must not be less than in the previous call.
    @Nullable Key ceiling(Key from) {
      // A step is cheaper than a seek, and is usually enough.
      if (!hasStarted || (isBefore(from) && cursor.next() && isBefore(from))) {
        cursor.seek(from.bytes());
        hasStarted = true;
      }
      return cursor.valid() ? Key.of(cursor.key()) : null;
    }

    private boolean isBefore(Key key) {
      return cursor.valid() && Arrays.compareUnsigned(cursor.key(), key.bytes()) < 0;
    }
  }
}
