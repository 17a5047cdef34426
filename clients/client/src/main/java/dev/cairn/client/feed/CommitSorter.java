package dev.cairn.client.feed;

import com.google.protobuf.ByteString;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import kvproto.cdcpb.Event.Row;
import org.jspecify.annotations.Nullable;

/// Matches prewrites with their outcomes, and sorts commits by timestamp without duplicates.
///
/// An incremental scan comes in key order and may exceed the buffer. The newest rows are then
/// dropped, which lowers the horizon: commits are complete only up to it, and the reader has to
/// subscribe again from there.
final class CommitSorter {
  private static final long ROW_BYTES = 256;
  private static final Comparator<ByteString> KEY_ORDER =
      ByteString.unsignedLexicographicalComparator();

  private final long bytesMax;

  /// By start ts.
  private final NavigableMap<Long, NavigableMap<ByteString, Row>> prewrites = new TreeMap<>();

  /// By commit ts.
  private final NavigableMap<Long, NavigableMap<ByteString, Row>> commits = new TreeMap<>();

  private long bytes;
  private long horizon = Long.MAX_VALUE;

  CommitSorter(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  long horizon() {
    return horizon;
  }

  /// Whether the row cannot belong to a commit up to the horizon.
  boolean isBeyondHorizon(Row row) {
    return row.getCommitTs() == 0 ? row.getStartTs() >= horizon : row.getCommitTs() > horizon;
  }

  @Nullable Row prewriteOf(Row row) {
    var keys = prewrites.get(row.getStartTs());
    return keys == null ? null : keys.get(row.getKey());
  }

  /// TiKV may repeat a prewrite without its value.
  void addPrewrite(Row row) {
    var known = prewriteOf(row);
    if (known == null
        || row.getGeneration() > known.getGeneration()
        || (row.getGeneration() == known.getGeneration() && !row.getValue().isEmpty())) {
      add(prewrites, row.getStartTs(), row);
    }
  }

  @Nullable Row removePrewrite(Row outcome) {
    var keys = prewrites.get(outcome.getStartTs());
    var removed = keys == null ? null : keys.remove(outcome.getKey());
    if (keys != null && removed != null) {
      bytes -= size(removed);
      if (keys.isEmpty()) {
        prewrites.remove(outcome.getStartTs());
      }
    }
    return removed;
  }

  /// Forgets the prewrites of a subscription that has ended. An empty `high` is unbounded.
  void removePrewrites(ByteString low, ByteString high) {
    for (var keys : prewrites.values()) {
      var part = high.isEmpty() ? keys.tailMap(low) : keys.subMap(low, high);
      release(part.values());
      part.clear();
    }
    prewrites.values().removeIf(Map::isEmpty);
  }

  void addCommit(Row row) {
    add(commits, row.getCommitTs(), row);
  }

  /// Removes the rows of the oldest commit ts; none if that is after `resolvedTs`.
  List<Row> poll(long resolvedTs) {
    if (commits.isEmpty() || commits.firstKey() > resolvedTs) {
      return List.of();
    }
    var rows = List.copyOf(commits.pollFirstEntry().getValue().values());
    release(rows);
    return rows;
  }

  private void add(Map<Long, NavigableMap<ByteString, Row>> groups, long ts, Row row) {
    if (isBeyondHorizon(row)) {
      return;
    }
    var replaced =
        groups.computeIfAbsent(ts, unused -> new TreeMap<>(KEY_ORDER)).put(row.getKey(), row);
    bytes += size(row) - (replaced == null ? 0 : size(replaced));
    while (bytes > bytesMax) {
      boolean dropsCommit =
          prewrites.isEmpty() || (!commits.isEmpty() && commits.lastKey() > prewrites.lastKey());
      var newest = (dropsCommit ? commits : prewrites).pollLastEntry();
      horizon = Math.min(horizon, dropsCommit ? newest.getKey() - 1 : newest.getKey());
      release(newest.getValue().values());
    }
  }

  private void release(Collection<Row> rows) {
    for (var row : rows) {
      bytes -= size(row);
    }
  }

  private static long size(Row row) {
    return ROW_BYTES + row.getSerializedSize();
  }
}
