package dev.cairn.dashboard.history;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.dashboard.history.HeatColumn.Span;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// A [HeatColumn] that heartbeats can still add to. It tracks a bounded number of Regions, and
/// moves the traffic of the least busy ones into the cells. Not thread-safe.
final class OpenHeatColumn {
  private static final int TRACKED_MAX = 4 * HeatColumn.BUSIEST_MAX;

  private final long time;
  private final KeyGrid grid;
  private final Flow[] cells;
  private final Map<KeyRange, Flow> tracked = new HashMap<>();
  private Flow total = Flow.NONE;
  private long recordedMillis;
  private boolean changed;

  OpenHeatColumn(long time, KeyGrid grid) {
    this.time = time;
    this.grid = grid;
    this.cells = new Flow[grid.size()];
    Arrays.fill(cells, Flow.NONE);
  }

  /// Continues from what the previous leader recorded of this step.
  void addAll(HeatColumn earlier) {
    recordedMillis += earlier.recordedMillis();
    earlier.busiest().forEach(span -> add(span.range(), span.flow()));
    for (var span : earlier.cells()) {
      total = total.plus(span.flow());
      addToCells(cells, span);
    }
  }

  void add(KeyRange range, Flow flow) {
    changed = true;
    total = total.plus(flow);
    tracked.merge(range, flow, Flow::plus);
    if (tracked.size() >= TRACKED_MAX) {
      for (var span : busiestFirst().subList(TRACKED_MAX / 2, TRACKED_MAX)) {
        tracked.remove(span.range());
        addToCells(cells, span);
      }
    }
  }

  void addRecordedTime(long millis) {
    changed = true;
    recordedMillis += millis;
  }

  long recordedMillis() {
    return recordedMillis;
  }

  /// Whether anything was added since the last [#snapshot].
  boolean isChanged() {
    return changed;
  }

  HeatColumn snapshot() {
    changed = false;
    var spans = busiestFirst();
    int kept = Math.min(spans.size(), HeatColumn.BUSIEST_MAX);
    var sums = cells.clone();
    spans.subList(kept, spans.size()).forEach(span -> addToCells(sums, span));
    var cellSpans = new ArrayList<Span>();
    for (int i = 0; i < sums.length; i++) {
      if (!sums[i].isEmpty()) {
        cellSpans.add(new Span(grid.range(i), sums[i]));
      }
    }
    return new HeatColumn(time, recordedMillis, spans.subList(0, kept), cellSpans);
  }

  long heapBytes() {
    return (long) (tracked.size() + cells.length) * HeatColumn.SPAN_BYTES_MAX;
  }

  private List<Span> busiestFirst() {
    var spans = new ArrayList<Span>(tracked.size());
    tracked.forEach((range, flow) -> spans.add(new Span(range, flow)));
    spans.sort(Comparator.comparingDouble(span -> -span.flow().shareOf(total)));
    return spans;
  }

  private void addToCells(Flow[] sums, Span span) {
    int first = grid.first(span.range());
    int last = grid.last(span.range());
    var share = span.flow().times(1.0 / (last - first + 1));
    for (int i = first; i <= last; i++) {
      sums[i] = sums[i].plus(share);
    }
  }
}
