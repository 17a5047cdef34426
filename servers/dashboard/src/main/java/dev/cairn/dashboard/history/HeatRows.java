package dev.cairn.dashboard.history;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.dashboard.history.HeatColumn.Span;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/// The rows shared by the columns of one heat map. The busiest Regions of the window keep their
/// boundaries; the other rows use an even selection of the remaining boundaries.
final class HeatRows {
  private static final int ROWS_MAX = 256;

  private final KeyGrid rows;
  private final int[] regions;

  private HeatRows(KeyGrid rows, int[] regions) {
    this.rows = rows;
    this.regions = regions;
  }

  static HeatRows of(List<HeatColumn> columns, PlacementDriver driver) {
    var flows = new HashMap<KeyRange, Flow>();
    var cellEdges = new TreeSet<Key>();
    for (var column : columns) {
      column.busiest().forEach(span -> flows.merge(span.range(), span.flow(), Flow::plus));
      column.cells().forEach(span -> addEdges(cellEdges, span.range()));
    }
    var edges = new TreeSet<>(List.of(Key.EMPTY));
    busiest(flows).forEach(range -> addEdges(edges, range));
    addEvenly(edges, cellEdges, ROWS_MAX - edges.size());
    var otherEdges = new TreeSet<Key>();
    flows.keySet().forEach(range -> addEdges(otherEdges, range));
    addEvenly(edges, otherEdges, ROWS_MAX - edges.size());
    var rows = KeyGrid.at(edges);
    return new HeatRows(rows, rows.countRegions(driver));
  }

  private static List<KeyRange> busiest(Map<KeyRange, Flow> flows) {
    var total = flows.values().stream().reduce(Flow.NONE, Flow::plus);
    return flows.entrySet().stream()
        .sorted(Comparator.comparingDouble(entry -> -entry.getValue().shareOf(total)))
        .limit(HeatColumn.BUSIEST_MAX)
        .map(Map.Entry::getKey)
        .toList();
  }

  private static void addEdges(Set<Key> edges, KeyRange range) {
    edges.add(range.start());
    edges.add(range.end());
  }

  private static void addEvenly(Set<Key> edges, Collection<Key> candidates, int countMax) {
    var unused = candidates.stream().filter(key -> !edges.contains(key)).toList();
    int count = Math.min(countMax, unused.size());
    for (long i = 0; i < count; i++) {
      edges.add(unused.get((int) (i * unused.size() / count)));
    }
  }

  /// The rows' start keys, followed by the empty key that ends the last row.
  List<Key> edges() {
    var edges = new ArrayList<>(rows.starts());
    edges.add(Key.EMPTY);
    return edges;
  }

  /// The number of Regions in each row now.
  List<Integer> regions() {
    return Arrays.stream(regions).boxed().toList();
  }

  /// The column's traffic by row. A range that covers several rows, such as a Region that has since
  /// split, is divided equally among their Regions; see [#joined].
  List<Flow> distribute(HeatColumn column) {
    var sums = new Flow[rows.size()];
    Arrays.fill(sums, Flow.NONE);
    // A row that lies in one of the listed Regions has no part in the cell around it.
    var exact = new BitSet();
    for (var span : column.busiest()) {
      if (isWholeRows(span)) {
        overlapping(span).forEach(exact::set);
      }
      divide(span, overlapping(span).toArray(), sums);
    }
    for (var span : column.cells()) {
      var others = overlapping(span).filter(row -> !exact.get(row)).toArray();
      divide(span, others.length > 0 ? others : overlapping(span).toArray(), sums);
    }
    return List.of(sums);
  }

  /// The runs of rows that were one listed Region in this column. Only their sum was measured.
  List<HeatMap.Rows> joined(HeatColumn column) {
    var joinedToNext = new BitSet();
    for (var span : column.busiest()) {
      if (isWholeRows(span)) {
        joinedToNext.set(rows.first(span.range()), rows.last(span.range()));
      }
    }
    var runs = new ArrayList<HeatMap.Rows>();
    for (int first = joinedToNext.nextSetBit(0); first >= 0; ) {
      int last = joinedToNext.nextClearBit(first);
      runs.add(new HeatMap.Rows(first, last));
      first = joinedToNext.nextSetBit(last);
    }
    return runs;
  }

  private boolean isWholeRows(Span span) {
    var range = span.range();
    return rows.range(rows.first(range)).start().equals(range.start())
        && rows.range(rows.last(range)).end().equals(range.end());
  }

  private IntStream overlapping(Span span) {
    return IntStream.rangeClosed(rows.first(span.range()), rows.last(span.range()));
  }

  private void divide(Span span, int[] among, Flow[] sums) {
    double total = Arrays.stream(among).map(row -> regions[row]).sum();
    for (int row : among) {
      sums[row] = sums[row].plus(span.flow().times(regions[row] / total));
    }
  }
}
