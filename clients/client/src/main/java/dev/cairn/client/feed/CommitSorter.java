package dev.cairn.client.feed;

import com.google.protobuf.ByteString;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.feed.SortedRun.Head;
import dev.cairn.client.internal.TempFiles;
import java.io.IOException;
import java.util.ArrayList;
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
/// An incremental scan comes in key order and may exceed the buffer. Its commits then go to
/// temporary files. Prewrites have to stay in memory; if they do not fit, or if the files fail, the
/// newest rows are dropped. That lowers the horizon: commits are complete only up to it, and the
/// reader has to subscribe again from there.
final class CommitSorter {
  private static final long ROW_BYTES = 256;
  private static final Comparator<ByteString> KEY_ORDER =
      ByteString.unsignedLexicographicalComparator();

  /// Commits go to a file only if they take one of this many shares of the buffer.
  private static final int SPILL_SHARES = 4;

  /// Outcomes that wait for their prewrites may take one of this many shares.
  private static final int EARLY_SHARES = 2;

  private final long bytesMax;
  private final SpilledCommits spilled;
  private final OldValueRepair oldValues = new OldValueRepair();

  /// By start ts.
  private final NavigableMap<Long, NavigableMap<ByteString, Row>> prewrites = new TreeMap<>();

  /// By commit ts.
  private final NavigableMap<Long, NavigableMap<ByteString, Row>> commits = new TreeMap<>();

  private long prewriteBytes;
  private long commitBytes;
  private long earlyBytes;
  private long horizon = Long.MAX_VALUE;
  private @Nullable IOException spillFailure;

  CommitSorter(long bytesMax, TempFiles files) {
    this.bytesMax = bytesMax;
    this.spilled = new SpilledCommits(files);
  }

  /// Why it has stopped writing temporary files, or null.
  @Nullable IOException spillFailure() {
    return spillFailure;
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
      prewriteBytes += add(prewrites, row.getStartTs(), row);
      makeRoom();
    }
  }

  @Nullable Row removePrewrite(Row outcome) {
    var keys = prewrites.get(outcome.getStartTs());
    var removed = keys == null ? null : keys.remove(outcome.getKey());
    if (keys != null && removed != null) {
      prewriteBytes -= size(removed);
      if (keys.isEmpty()) {
        prewrites.remove(outcome.getStartTs());
      }
    }
    return removed;
  }

  /// Counts an outcome that its subscription keeps until the prewrite has come. Returns false if it
  /// must be dropped instead, which lowers the horizon.
  boolean reserveEarly(Row outcome) {
    if (earlyBytes + size(outcome) > bytesMax / EARLY_SHARES && !isBeyondHorizon(outcome)) {
      horizon = Math.min(horizon, outcome.getStartTs());
    }
    if (isBeyondHorizon(outcome)) {
      return false;
    }
    earlyBytes += size(outcome);
    makeRoom();
    return true;
  }

  void releaseEarly(Collection<Row> outcomes) {
    earlyBytes -= size(outcomes);
  }

  /// Forgets the prewrites of a subscription that has ended. An empty `high` is unbounded.
  void removePrewrites(ByteString low, ByteString high) {
    for (var keys : prewrites.values()) {
      var part = high.isEmpty() ? keys.tailMap(low) : keys.subMap(low, high);
      prewriteBytes -= size(part.values());
      part.clear();
    }
    prewrites.values().removeIf(Map::isEmpty);
  }

  void addCommit(Row row) {
    oldValues.onReceived(row);
    commitBytes += add(commits, row.getCommitTs(), row);
    makeRoom();
  }

  /// The oldest commit ts; [Long#MAX_VALUE] if there is no commit.
  long oldestCommitTs() {
    var head = head();
    return head == null ? Long.MAX_VALUE : head.commitTs();
  }

  /// Removes the first rows of the oldest commit ts: as many as fit in `limitBytes`, and at least
  /// one. None if that commit ts is after `resolvedTs`.
  List<Row> poll(long resolvedTs, long limitBytes) {
    long commitTs = oldestCommitTs();
    if (commitTs > resolvedTs) {
      return List.of();
    }
    var rows = new ArrayList<Row>();
    long bytes = 0;
    for (var head = head(); head != null && head.commitTs() == commitTs; head = head()) {
      bytes += ROW_BYTES + head.rowBytes();
      if (bytes > limitBytes && !rows.isEmpty()) {
        break;
      }
      rows.add(oldValues.correct(take(head)));
    }
    return rows;
  }

  private @Nullable Head head() {
    var inFiles = spilled.head();
    if (commits.isEmpty()) {
      return inFiles;
    }
    var inMemory = Head.of(commits.firstEntry().getValue().firstEntry().getValue());
    return inFiles != null && Head.ORDER.compare(inFiles, inMemory) < 0 ? inFiles : inMemory;
  }

  /// The first row may be in memory, in the files, or in both.
  private Row take(Head head) {
    var keys = commits.get(head.commitTs());
    var row = keys == null ? null : keys.remove(head.key());
    if (keys != null && row != null) {
      commitBytes -= size(row);
      if (keys.isEmpty()) {
        commits.remove(head.commitTs());
      }
      var inFiles = spilled.head();
      if (inFiles == null || Head.ORDER.compare(inFiles, head) != 0) {
        return row;
      }
    }
    try {
      return spilled.take();
    } catch (IOException e) {
      throw new RejectedException(
          "the watch cannot read its temporary file: " + e + "; resume from its checkpoint", e);
    }
  }

  /// Returns by how many bytes the groups have grown.
  private long add(Map<Long, NavigableMap<ByteString, Row>> groups, long ts, Row row) {
    if (isBeyondHorizon(row)) {
      return 0;
    }
    var replaced =
        groups.computeIfAbsent(ts, unused -> new TreeMap<>(KEY_ORDER)).put(row.getKey(), row);
    return size(row) - (replaced == null ? 0 : size(replaced));
  }

  private void makeRoom() {
    while (prewriteBytes + commitBytes + earlyBytes > bytesMax) {
      if (spillFailure == null && commitBytes >= bytesMax / SPILL_SHARES) {
        spill();
      } else if (prewrites.isEmpty()
          || (spillFailure != null
              && !commits.isEmpty()
              && commits.lastKey() > prewrites.lastKey())) {
        var newest = commits.pollLastEntry();
        horizon = Math.min(horizon, newest.getKey() - 1);
        commitBytes -= size(newest.getValue().values());
      } else {
        var newest = prewrites.pollLastEntry();
        horizon = Math.min(horizon, newest.getKey());
        prewriteBytes -= size(newest.getValue().values());
      }
    }
  }

  private void spill() {
    var rows = new ArrayList<Row>();
    commits.values().forEach(keys -> rows.addAll(keys.values()));
    try {
      spilled.add(rows.iterator());
      commits.clear();
      commitBytes = 0;
    } catch (IOException e) {
      spillFailure = e;
    }
  }

  /// Removes its temporary files.
  void close() {
    spilled.clear();
  }

  private static long size(Collection<Row> rows) {
    long bytes = 0;
    for (var row : rows) {
      bytes += size(row);
    }
    return bytes;
  }

  private static long size(Row row) {
    return ROW_BYTES + row.getSerializedSize();
  }
}
