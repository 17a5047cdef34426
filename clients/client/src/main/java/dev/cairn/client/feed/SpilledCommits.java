package dev.cairn.client.feed;

import dev.cairn.client.feed.SortedRun.Head;
import dev.cairn.client.internal.TempFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import kvproto.cdcpb.Event.Row;
import org.jspecify.annotations.Nullable;

/// The committed rows that did not fit in memory: an external merge sort that drops duplicates.
///
/// A new run has level 0, and [#MERGE_RUNS] runs of one level are merged into one of the next. That
/// keeps few files open, and rewrites a row once for each such factor by which the backlog exceeds
/// the buffer.
final class SpilledCommits {
  private static final int MERGE_RUNS = 32;
  private static final Comparator<SortedRun> ORDER =
      Comparator.comparing(SortedRun::head, Head.ORDER);

  private final TempFiles files;
  private final PriorityQueue<SortedRun> runs = new PriorityQueue<>(ORDER);
  private final Map<SortedRun, Integer> levels = new HashMap<>();

  SpilledCommits(TempFiles files) {
    this.files = files;
  }

  /// Stores rows, which are in order and at least one. After a failure it has the same rows as
  /// before.
  void add(Iterator<Row> rows) throws IOException {
    for (int level = 0; runsOf(level).size() >= MERGE_RUNS; level++) {
      merge(level);
    }
    add(SortedRun.write(files, () -> rows.hasNext() ? rows.next() : null), 0);
  }

  private void add(SortedRun run, int level) {
    runs.add(run);
    levels.put(run, level);
  }

  private List<SortedRun> runsOf(int level) {
    var found = new ArrayList<>(runs);
    found.removeIf(run -> levels.getOrDefault(run, 0) != level);
    return found;
  }

  private void merge(int level) throws IOException {
    var inputs = runsOf(level);
    var readers = new PriorityQueue<>(ORDER);
    for (var run : inputs) {
      readers.add(run.reread());
    }
    add(
        SortedRun.write(files, () -> readers.isEmpty() ? null : take(readers, new ArrayList<>())),
        level + 1);
    runs.removeAll(inputs);
    inputs.forEach(this::discard);
  }

  /// The first row's; null if there is none.
  @Nullable Head head() {
    return runs.isEmpty() ? null : runs.element().head();
  }

  /// Removes the first row. After a failure, rows may be missing.
  Row take() throws IOException {
    var ended = new ArrayList<SortedRun>();
    var row = take(runs, ended);
    ended.forEach(this::discard);
    return row;
  }

  private static Row take(PriorityQueue<SortedRun> from, List<SortedRun> ended) throws IOException {
    var first = from.element().head();
    Row row;
    do {
      var run = from.remove();
      row = run.take();
      (run.isDone() ? ended : from).add(run);
    } while (!from.isEmpty() && Head.ORDER.compare(from.element().head(), first) == 0);
    return row;
  }

  private void discard(SortedRun run) {
    levels.remove(run);
    run.close();
  }

  void clear() {
    runs.forEach(this::discard);
    runs.clear();
  }
}
