package dev.cairn.mvcc.gc;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.PutListener;
import dev.cairn.engine.replicated.GcSafePoints;
import dev.cairn.mvcc.record.StoredKeys;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Tracks which key ranges of a store's engine may hold garbage, so that GC skips the others.
///
/// The key space is divided into spans. A span's *due ts* is a lower bound on the safe points at
/// which it holds garbage. It starts at 0, a scan sets it, and each new write record lowers it to
/// the record's ts. Removing records creates no garbage. The index describes the engine, not
/// Regions, so it stays valid through splits, merges, leader changes and snapshots.
///
/// A record is counted after it has become readable, and a scan clears only what was counted before
/// it began. So the scan sees the record, or the span stays due.
///
/// No span ends between the versions of one key, because [GcFilter] must see them all.
///
/// One per store; thread-safe, except that only one scan may run at a time.
public final class GarbageIndex {
  /// The due ts of a range that has no garbage at any safe point.
  static final long NEVER = Timestamps.MAX;

  private static final int SPAN_RECORDS = 1_024;
  private static final long BYTES_MAX = 4L << 20;

  /// The memory of a span besides its start key.
  private static final int SPAN_BYTES = 128;

  /// The number of adjacent spans that one scan may take.
  private static final int SCAN_SPANS_MAX = 64;

  private final int spanRecords;
  private final long bytesMax;
  private final TreeMap<Key, Span> spans = new TreeMap<>();
  private final FrequentKeys frequentKeys = new FrequentKeys();
  private long bytes;

  /// A completely scanned range.
  ///
  /// @param dueTs the due ts of the records that remain
  /// @param records their number
  record Scanned(KeyRange range, long dueTs, long records) {}

  private static final class Span {
    final KeyRange range;
    final long records;
    long dueTs;

    /// The lowest ts written since a scan last began here.
    long writtenTs;

    Span(KeyRange range, long records, long dueTs, long writtenTs) {
      this.range = range;
      this.records = records;
      this.dueTs = dueTs;
      this.writtenTs = writtenTs;
    }
  }

  /// Creates an index in which everything is due.
  public GarbageIndex() {
    this(SPAN_RECORDS, BYTES_MAX);
  }

  /// The same with other limits.
  ///
  /// @param spanRecords a scan ends a span after this many records
  /// @param bytesMax spans are joined when they need more memory than this
  public GarbageIndex(int spanRecords, long bytesMax) {
    this.spanRecords = spanRecords;
    this.bytesMax = bytesMax;
    add(new Span(KeyRange.ALL, 0, 0, NEVER));
  }

  /// Returns listeners for every put to the `write` column family. Register them before any write.
  ///
  /// @param toVersion converts an engine key to a stored key with its timestamp
  public Supplier<PutListener> listeners(UnaryOperator<byte[]> toVersion) {
    return () -> new WritePutListener(toVersion);
  }

  FrequentKeys frequentKeys() {
    return frequentKeys;
  }

  int spanRecords() {
    return spanRecords;
  }

  /// Whether a span may start at `key`: it does not separate the versions of a key.
  static boolean isBoundary(Key key) {
    return MemComparable.withoutWhatFollows(key.bytes()).length == key.length();
  }

  /// Returns the first part of `within` that may hold garbage, or null. Call it before reading.
  synchronized @Nullable KeyRange beginScan(KeyRange within, GcSafePoints safePoints) {
    long highest = safePoints.max();
    var due = new ArrayList<KeyRange>();
    for (var span : overlapping(within)) {
      long dueTs = earlier(span.dueTs, span.writtenTs);
      if (!Timestamps.isAfter(dueTs, highest) && isDue(span.range, dueTs, safePoints)) {
        span.dueTs = dueTs;
        span.writtenTs = NEVER;
        due.add(span.range);
        if (due.size() == SCAN_SPANS_MAX) {
          break;
        }
      } else if (!due.isEmpty()) {
        break;
      }
    }
    if (due.isEmpty()) {
      return null;
    }
    var start = due.getFirst().start();
    var end = due.getLast().end();
    return new KeyRange(
        within.contains(start) ? start : within.start(),
        !end.isEmpty() && within.contains(end) ? end : within.end());
  }

  private static boolean isDue(KeyRange range, long dueTs, GcSafePoints safePoints) {
    byte[] start = MemComparable.firstKeyFrom(range.start().bytes());
    byte[] end = MemComparable.firstKeyFrom(range.end().bytes());
    return !Timestamps.isAfter(dueTs, safePoints.maxIn(start, end));
  }

  /// Records the results for parts of the range that [#beginScan] returned last.
  synchronized void finishScan(List<Scanned> results) {
    for (var result : results) {
      var range = result.range();
      if (isBoundary(range.start()) && isBoundary(range.end())) {
        cutAt(range.start());
        cutAt(range.end());
        long writtenTs = NEVER;
        for (var span : List.copyOf(overlapping(range))) {
          writtenTs = earlier(writtenTs, span.writtenTs);
          remove(span);
        }
        add(new Span(range, result.records(), result.dueTs(), writtenTs));
      }
    }
    if (bytes > bytesMax) {
      for (long limit = 2L * spanRecords;
          bytes > bytesMax * 3 / 4 && spans.size() > 1;
          limit *= 2) {
        joinUpTo(limit);
      }
    }
  }

  /// Notes that `range` may hold garbage from the safe point `timestamp` on.
  synchronized void markDue(KeyRange range, long timestamp) {
    for (var span : overlapping(range)) {
      span.writtenTs = earlier(span.writtenTs, timestamp);
    }
  }

  /// The estimated memory use.
  synchronized long bytes() {
    return bytes;
  }

  private synchronized KeyRange rangeAround(Key key) {
    return spanAt(key).range;
  }

  private Span spanAt(Key key) {
    return Objects.requireNonNull(spans.floorEntry(key)).getValue();
  }

  private Collection<Span> overlapping(KeyRange range) {
    var first = spanAt(range.start());
    if (first.range.contains(range)) {
      return List.of(first);
    }
    var from = spans.tailMap(first.range.start(), true);
    return (range.end().isEmpty() ? from : from.headMap(range.end(), false)).values();
  }

  private void cutAt(Key key) {
    var span = spanAt(key);
    if (!span.range.start().equals(key)) {
      remove(span);
      var left = new KeyRange(span.range.start(), key);
      var right = new KeyRange(key, span.range.end());
      add(new Span(left, span.records / 2, span.dueTs, span.writtenTs));
      add(new Span(right, span.records / 2, span.dueTs, span.writtenTs));
    }
  }

  /// Joins neighbors that have at most `recordsMax` records together.
  private void joinUpTo(long recordsMax) {
    Span left = null;
    for (var right : List.copyOf(spans.values())) {
      if (left == null || left.records + right.records > recordsMax) {
        left = right;
      } else {
        remove(left);
        remove(right);
        left =
            new Span(
                new KeyRange(left.range.start(), right.range.end()),
                left.records + right.records,
                earlier(left.dueTs, right.dueTs),
                earlier(left.writtenTs, right.writtenTs));
        add(left);
      }
    }
  }

  private void add(Span span) {
    spans.put(span.range.start(), span);
    bytes += SPAN_BYTES + span.range.start().length();
  }

  private void remove(Span span) {
    spans.remove(span.range.start());
    bytes -= SPAN_BYTES + span.range.start().length();
  }

  static long earlier(long one, long other) {
    return Timestamps.isAfter(one, other) ? other : one;
  }

  /// Remembers spans instead of keys, because an ingested file has millions of keys, in order.
  private final class WritePutListener implements PutListener {
    private final UnaryOperator<byte[]> toVersion;
    private final List<Written> written = new ArrayList<>();

    WritePutListener(UnaryOperator<byte[]> toVersion) {
      this.toVersion = toVersion;
    }

    @Override
    public void comes(byte[] key) {
      byte[] version = toVersion.apply(key);
      if (version.length < Long.BYTES) {
        return;
      }
      frequentKeys.onWrite(version);
      var position = Key.of(version);
      long timestamp = StoredKeys.timestamp(version);
      if (written.isEmpty() || !written.getLast().range().contains(position)) {
        written.add(new Written(rangeAround(position), timestamp));
      } else if (Timestamps.isBefore(timestamp, written.getLast().lowestTs())) {
        written.add(new Written(written.removeLast().range(), timestamp));
      }
    }

    @Override
    public void over() {
      written.forEach(one -> markDue(one.range(), one.lowestTs()));
    }
  }

  private record Written(KeyRange range, long lowestTs) {}
}
