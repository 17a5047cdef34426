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
/// Spans grow with the data, but a round must cost only what has changed. So a span's first few
/// writes go to [ChangedKeys], and a large span is scanned only once many records are new.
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

  /// Visiting this many single keys costs about as much as scanning a span that was never joined.
  private static final int KEYS_PER_SPAN = 8;

  /// No span has this many records, so from this limit on any two may be joined.
  private static final long JOIN_ALL_RECORDS = 1L << 36;

  private final int spanRecords;
  private final long bytesMax;
  private final TreeMap<Key, GarbageSpan> spans = new TreeMap<>();
  private final FrequentKeys frequentKeys = new FrequentKeys();
  private final ChangedKeys changedKeys;
  private long bytes;

  /// A completely scanned range.
  ///
  /// @param dueTs the due ts of the records that remain
  /// @param records their number
  /// @param newRecords how many of them are newer than the safe point
  record Scanned(KeyRange range, long dueTs, long records, long newRecords) {}

  /// A span as it is stored. It ends where the next one starts.
  public record SavedSpan(Key start, long dueTs, long records, long writes) {}

  /// Creates an index in which everything is due.
  public GarbageIndex() {
    this(BYTES_MAX);
  }

  /// The same with this much memory for single keys.
  public GarbageIndex(long keyBytesMax) {
    this(SPAN_RECORDS, BYTES_MAX, keyBytesMax);
  }

  /// The same with other limits.
  ///
  /// @param spanRecords a scan ends a span after this many records
  /// @param bytesMax spans are joined when they need more memory than this
  public GarbageIndex(int spanRecords, long bytesMax) {
    this(spanRecords, bytesMax, bytesMax);
  }

  private GarbageIndex(int spanRecords, long bytesMax, long keyBytesMax) {
    this.spanRecords = spanRecords;
    this.bytesMax = bytesMax;
    this.changedKeys = new ChangedKeys(keyBytesMax);
    add(new GarbageSpan(KeyRange.ALL, 0, 0, 0, NEVER));
  }

  /// All spans in key order.
  public synchronized List<SavedSpan> save() {
    var saved = new ArrayList<SavedSpan>(spans.size());
    for (var span : spans.values()) {
      long dueTs = Timestamps.min(span.lowestTs(), changedKeys.lowestTsIn(span.range));
      saved.add(new SavedSpan(span.range.start(), dueTs, span.records, span.writes));
    }
    return saved;
  }

  /// Takes over the result of [#save], before any other use. The records that were written since
  /// then must be passed to the [#listeners].
  public synchronized void restore(List<SavedSpan> saved) {
    remove(spanAt(Key.EMPTY));
    var end = Key.EMPTY;
    for (var span : saved.reversed()) {
      add(
          new GarbageSpan(
              new KeyRange(span.start, end), span.records, span.writes, span.dueTs, NEVER));
      end = span.start;
    }
  }

  /// Gives frequent keys spans of their own, so that they do not wait with a large span.
  synchronized void separateFrequentKeys() {
    for (var key : frequentKeys.in(KeyRange.ALL)) {
      var span = spanAt(key);
      if (span.isDeferred() && span.lowestTs() != NEVER) {
        replace(new Scanned(GcCursor.versionsOf(key), span.dueTs, 0, 0));
      }
    }
  }

  /// Makes everything due, because records may not have been reported.
  public void markAllDue() {
    markDue(KeyRange.ALL, 0);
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
    var due = new ArrayList<KeyRange>();
    for (var span : overlapping(within)) {
      if (span.isDue(safePoints)) {
        changedKeys.moveTo(span);
        span.beginScan();
        due.add(span.range);
        if (due.size() == SCAN_SPANS_MAX) {
          break;
        }
      } else if (!due.isEmpty()) {
        break;
      } else {
        var versions =
            changedKeys.beginScan(clip(span.range.start(), span.range.end(), within), safePoints);
        if (versions != null) {
          return versions;
        }
      }
    }
    return due.isEmpty() ? null : clip(due.getFirst().start(), due.getLast().end(), within);
  }

  private static KeyRange clip(Key start, Key end, KeyRange within) {
    return new KeyRange(
        within.contains(start) ? start : within.start(),
        !end.isEmpty() && within.contains(end) ? end : within.end());
  }

  /// Records the results for parts of the range that [#beginScan] returned last.
  synchronized void finishScan(List<Scanned> results) {
    for (var result : results) {
      var range = result.range();
      if (!changedKeys.finishScan(result, spanAt(range.start()))
          && isBoundary(range.start())
          && isBoundary(range.end())) {
        replace(result);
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

  private void replace(Scanned result) {
    var range = result.range();
    cutAt(range.start());
    cutAt(range.end());
    long writtenTs = NEVER;
    for (var span : List.copyOf(overlapping(range))) {
      writtenTs = Timestamps.min(writtenTs, span.writtenTs);
      remove(span);
    }
    add(new GarbageSpan(range, result.records(), result.newRecords(), result.dueTs(), writtenTs));
  }

  private synchronized void onWritten(Written written) {
    for (var span : overlapping(written.range)) {
      boolean hasKeys = span.writtenTs == NEVER || span.isDeferred();
      span.writes += written.count;
      if (!hasKeys || !tryAddKeys(span, written)) {
        span.onWrite(written.lowestTs);
        if (hasKeys && !span.isDeferred()) {
          changedKeys.moveTo(span);
        }
      }
    }
  }

  private boolean tryAddKeys(GarbageSpan span, Written written) {
    return written.count == written.firstVersions.size()
        && span.writes * spanRecords < span.records * KEYS_PER_SPAN
        && written.firstVersions.stream().allMatch(changedKeys::tryAdd);
  }

  /// Notes that `range` may hold garbage from the safe point `timestamp` on.
  synchronized void markDue(KeyRange range, long timestamp) {
    for (var span : overlapping(range)) {
      span.onWrite(timestamp);
    }
  }

  /// The estimated memory use of the spans.
  synchronized long bytes() {
    return bytes;
  }

  private synchronized KeyRange rangeAround(Key key) {
    return spanAt(key).range;
  }

  private GarbageSpan spanAt(Key key) {
    return Objects.requireNonNull(spans.floorEntry(key)).getValue();
  }

  private Collection<GarbageSpan> overlapping(KeyRange range) {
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
      add(span.half(left));
      add(span.half(right));
    }
  }

  /// Joins neighbors that have at most `recordsMax` records together. Spans that another store
  /// collects stay due here, and would have their neighbors scanned in every round.
  private void joinUpTo(long recordsMax) {
    GarbageSpan left = null;
    for (var right : List.copyOf(spans.values())) {
      if (left == null
          || left.records + right.records > recordsMax
          || (left.isSparse() != right.isSparse() && recordsMax < JOIN_ALL_RECORDS)) {
        left = right;
      } else {
        remove(left);
        remove(right);
        left = left.joinedWith(right);
        add(left);
      }
    }
  }

  private void add(GarbageSpan span) {
    spans.put(span.range.start(), span);
    bytes += SPAN_BYTES + span.range.start().length();
  }

  private void remove(GarbageSpan span) {
    spans.remove(span.range.start());
    bytes -= SPAN_BYTES + span.range.start().length();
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
      if (written.isEmpty() || !written.getLast().range.contains(position)) {
        written.add(new Written(rangeAround(position)));
      }
      written.getLast().add(version);
    }

    @Override
    public void over() {
      written.forEach(GarbageIndex.this::onWritten);
    }
  }

  /// Consecutive records of one batch or file that fall into one span.
  private static final class Written {
    final KeyRange range;
    final List<byte[]> firstVersions = new ArrayList<>(1);
    long lowestTs = NEVER;
    long count;

    Written(KeyRange range) {
      this.range = range;
    }

    void add(byte[] version) {
      lowestTs = Timestamps.min(lowestTs, StoredKeys.timestamp(version));
      if (++count <= KEYS_PER_SPAN) {
        firstVersions.add(version);
      }
    }
  }
}
