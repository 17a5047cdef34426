package dev.cairn.dashboard.history;

import dev.cairn.base.bytes.KeyRange;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/// Spreads reported traffic over the heat map's columns, at each of three resolutions. A column
/// stays open until the Regions that report only once a minute have done so.
///
/// Thread: the history loop.
final class HeatRecorder {
  /// The tables of heat columns, finest first.
  static final List<HistoryTable> TABLES =
      List.of(HistoryTable.HEAT_FINE, HistoryTable.HEAT_MEDIUM, HistoryTable.HEAT_COARSE);

  private static final long OPEN_MILLIS = Duration.ofSeconds(150).toMillis();
  private static final long GRID_AGE_MILLIS = Duration.ofSeconds(30).toMillis();

  /// Traffic is reported up to one store heartbeat after it happened.
  private static final long REPORT_DELAY_MILLIS = Duration.ofSeconds(3).toMillis();

  private final History history;
  private final Supplier<KeyGrid> grids;
  private final List<Resolution> resolutions = TABLES.stream().map(Resolution::new).toList();
  private final long startTime;
  private long recordedUntil;
  private KeyGrid grid = KeyGrid.at(List.of());
  private long gridTime;

  private record Resolution(HistoryTable table, NavigableMap<Long, OpenHeatColumn> open) {
    Resolution(HistoryTable table) {
      this(table, new TreeMap<>());
    }
  }

  /// Ignores traffic from before `startTime`, which the previous leader may have recorded.
  HeatRecorder(History history, Supplier<KeyGrid> grids, long startTime) {
    this.history = history;
    this.grids = grids;
    this.startTime = startTime;
    this.recordedUntil = startTime;
  }

  void record(KeyRange range, Flow flow, TimeSpan interval) {
    var cutRange = HeatColumn.cut(range);
    long from = Math.max(interval.from(), Math.max(startTime, recordedUntil - OPEN_MILLIS));
    if (flow.isEmpty() || from >= interval.to()) {
      return;
    }
    for (var resolution : resolutions) {
      long step = resolution.table().stepMillis();
      for (long start = resolution.table().stepStart(from); start < interval.to(); start += step) {
        double share = interval.shareIn(Math.max(from, start), start + step);
        column(resolution, start).add(cutRange, flow.times(share));
      }
    }
  }

  /// Puts the changed columns into the history.
  void publish(long now) {
    long from = Math.max(recordedUntil, now - OPEN_MILLIS);
    recordedUntil = Math.max(recordedUntil, now - REPORT_DELAY_MILLIS);
    for (var resolution : resolutions) {
      var table = resolution.table();
      long step = table.stepMillis();
      for (long start = table.stepStart(from); start < recordedUntil; start += step) {
        long millis = Math.min(recordedUntil, start + step) - Math.max(from, start);
        column(resolution, start).addRecordedTime(Math.max(0, millis));
      }
      resolution
          .open()
          .forEach((start, column) -> {
            if (column.isChanged() && isRepresentative(column, start + step)) {
              history.put(table, column.snapshot());
            }
          });
      resolution.open().headMap(table.stepStart(recordedUntil - OPEN_MILLIS)).clear();
    }
  }

  /// A rate over the first few seconds of a step depends on which heartbeats have arrived.
  private boolean isRepresentative(OpenHeatColumn column, long end) {
    long needed = end <= recordedUntil ? 1 : HistoryTable.HEAT_FINE.stepMillis();
    return column.recordedMillis() >= needed;
  }

  private OpenHeatColumn column(Resolution resolution, long start) {
    var column = resolution.open().get(start);
    if (column == null) {
      if (start - gridTime >= GRID_AGE_MILLIS) {
        grid = grids.get();
        gridTime = start;
      }
      column = new OpenHeatColumn(start, grid);
      history.between(resolution.table(), HeatColumn.class, start, start).forEach(column::addAll);
      resolution.open().put(start, column);
    }
    return column;
  }

  long heapBytes() {
    return resolutions.stream()
        .flatMap(resolution -> resolution.open().values().stream())
        .mapToLong(OpenHeatColumn::heapBytes)
        .sum();
  }
}
