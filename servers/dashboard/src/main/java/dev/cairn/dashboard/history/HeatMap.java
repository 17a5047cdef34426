package dev.cairn.dashboard.history;

import dev.cairn.base.bytes.Key;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// Traffic per second by key range and time.
///
/// @param times the edges of the columns: one more than there are columns
/// @param keys the edges of the rows; the first and the last are empty
/// @param regions the number of Regions in each row now
/// @param columns the rows' rates in each column; an empty list where nothing was recorded
/// @param joined for each column, the rows that were one Region then, and must be shown as one
public record HeatMap(
    List<Long> times,
    List<Key> keys,
    List<Integer> regions,
    List<List<Flow>> columns,
    List<List<Rows>> joined) {
  private static final double MILLIS_PER_SECOND = 1000;

  /// Consecutive rows, including `last`.
  public record Rows(int first, int last) {}

  /// The heat map for the `window` before `now`, at the finest resolution that is kept so long.
  public static HeatMap of(History history, PlacementDriver driver, long now, Duration window) {
    var table =
        HeatRecorder.TABLES.stream()
            .filter(candidate -> candidate.retentionMillis() >= window.toMillis())
            .findFirst()
            .orElse(HeatRecorder.TABLES.getLast());
    long step = table.stepMillis();
    int count = Math.toIntExact(Math.ceilDiv(window.toMillis(), step));
    long first = table.stepStart(now) - (count - 1) * step;
    var recorded = history.between(table, HeatColumn.class, first, now);
    var rows = HeatRows.of(recorded, driver);
    var times = new ArrayList<>(List.of(first));
    var columns = new ArrayList<List<Flow>>();
    for (int i = 1; i <= count; i++) {
      times.add(first + i * step);
      columns.add(List.of());
    }
    var joined = new ArrayList<>(Collections.nCopies(count, List.<Rows>of()));
    for (var column : recorded) {
      int index = (int) ((column.time() - first) / step);
      joined.set(index, rows.joined(column));
      double perSecond = MILLIS_PER_SECOND / column.recordedMillis();
      columns.set(
          index, rows.distribute(column).stream().map(flow -> flow.times(perSecond)).toList());
    }
    return new HeatMap(times, rows.edges(), rows.regions(), columns, joined);
  }
}
