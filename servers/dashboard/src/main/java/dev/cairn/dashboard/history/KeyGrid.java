package dev.cairn.dashboard.history;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.TreeSet;

/// A division of the whole key space into consecutive ranges.
///
/// @param starts the ranges' start keys in order; the first is empty
record KeyGrid(List<Key> starts) {
  private static final int SCAN_BATCH = 1024;

  /// The grid with a boundary at each of `keys`.
  static KeyGrid at(Iterable<Key> keys) {
    var starts = new TreeSet<Key>();
    starts.add(Key.EMPTY);
    keys.forEach(starts::add);
    return new KeyGrid(List.copyOf(starts));
  }

  /// At most `cellsMax` ranges with equal numbers of Regions. Takes the driver's lock in batches.
  static KeyGrid ofRegions(PlacementDriver driver, int cellsMax) {
    int regionsPerCell = Math.max(1, Math.ceilDiv(driver.regionCount(), cellsMax));
    var starts = new TreeSet<>(List.of(Key.EMPTY));
    var regions = regionStarts(driver);
    for (int i = 0; i < regions.size() && starts.size() < cellsMax; i += regionsPerCell) {
      starts.add(HeatColumn.cut(regions.get(i)));
    }
    return at(starts);
  }

  /// The number of Regions that start in each range, but at least 1.
  int[] countRegions(PlacementDriver driver) {
    var counts = new int[size()];
    int index = 0;
    for (var start : regionStarts(driver)) {
      while (index + 1 < size() && starts.get(index + 1).compareTo(start) <= 0) {
        index++;
      }
      counts[index]++;
    }
    return Arrays.stream(counts).map(count -> Math.max(1, count)).toArray();
  }

  private static List<Key> regionStarts(PlacementDriver driver) {
    var starts = new ArrayList<Key>();
    var from = Key.EMPTY;
    do {
      var batch = driver.scan(new KeyRange(from, Key.EMPTY), SCAN_BATCH);
      batch.forEach(info -> starts.add(info.region().range().start()));
      from = batch.isEmpty() ? Key.EMPTY : batch.getLast().region().range().end();
    } while (!from.isEmpty());
    return starts;
  }

  int size() {
    return starts.size();
  }

  KeyRange range(int index) {
    return new KeyRange(starts.get(index), index + 1 < size() ? starts.get(index + 1) : Key.EMPTY);
  }

  /// The index of the first range that overlaps `range`.
  int first(KeyRange range) {
    int found = Collections.binarySearch(starts, range.start());
    return found >= 0 ? found : -found - 2;
  }

  /// The index of the last range that overlaps `range`.
  int last(KeyRange range) {
    if (range.end().isEmpty()) {
      return size() - 1;
    }
    int found = Collections.binarySearch(starts, range.end());
    return Math.max(first(range), found >= 0 ? found - 1 : -found - 2);
  }
}
