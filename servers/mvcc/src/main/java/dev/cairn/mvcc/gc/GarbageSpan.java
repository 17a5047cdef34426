package dev.cairn.mvcc.gc;

import static dev.cairn.mvcc.gc.GarbageIndex.NEVER;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.replicated.GcSafePoints;
import java.time.Duration;

/// What [GarbageIndex] knows about one key range. Guarded by the index.
final class GarbageSpan {
  /// A span with more records than this waits until a scan is worth its cost.
  private static final int LARGE_RECORDS = 16_384;

  private static final int RECORDS_PER_WRITE_MAX = 16;
  private static final long DEFERRAL_MAX = Timestamps.ofMillis(Duration.ofDays(1).toMillis());

  final KeyRange range;

  /// About how many records the last scan left.
  final long records;

  /// About how many records are newer than the safe point of that scan.
  long writes;

  long dueTs;

  /// The lowest ts written since a scan last began here.
  long writtenTs;

  GarbageSpan(KeyRange range, long records, long writes, long dueTs, long writtenTs) {
    this.range = range;
    this.records = records;
    this.writes = writes;
    this.dueTs = dueTs;
    this.writtenTs = writtenTs;
  }

  /// A lower bound on the safe points at which the range holds garbage.
  long lowestTs() {
    return Timestamps.min(dueTs, writtenTs);
  }

  /// Whether only a small part of the records can be garbage.
  boolean isSparse() {
    return lowestTs() != 0 && writes * RECORDS_PER_WRITE_MAX < records;
  }

  boolean isDeferred() {
    return records > LARGE_RECORDS && isSparse();
  }

  boolean isDue(GcSafePoints safePoints) {
    long timestamp = lowestTs();
    if (Timestamps.isAfter(timestamp, safePoints.max())) {
      return false;
    }
    byte[] start = MemComparable.firstKeyFrom(range.start().bytes());
    byte[] end = MemComparable.firstKeyFrom(range.end().bytes());
    long deferral = isDeferred() ? DEFERRAL_MAX : 0;
    return !Timestamps.isAfter(timestamp + deferral, safePoints.maxIn(start, end));
  }

  void onWrite(long timestamp) {
    writtenTs = Timestamps.min(writtenTs, timestamp);
  }

  void beginScan() {
    dueTs = lowestTs();
    writtenTs = NEVER;
  }

  /// One of two parts of this span.
  GarbageSpan half(KeyRange part) {
    return new GarbageSpan(part, records / 2, Math.ceilDiv(writes, 2), dueTs, writtenTs);
  }

  GarbageSpan joinedWith(GarbageSpan right) {
    return new GarbageSpan(
        new KeyRange(range.start(), right.range.end()),
        records + right.records,
        writes + right.writes,
        Timestamps.min(dueTs, right.dueTs),
        Timestamps.min(writtenTs, right.writtenTs));
  }
}
