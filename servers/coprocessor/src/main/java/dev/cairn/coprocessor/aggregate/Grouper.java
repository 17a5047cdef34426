package dev.cairn.coprocessor.aggregate;

import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.column.Rows;

/// Numbers the groups from 0, in the order of their first rows.
interface Grouper {
  /// Sets `groupByRow[row]` for each of `rows`. The array starts as zeros and is reused.
  void assign(Batch batch, Rows rows, int[] groupByRow);

  /// The keys of the groups so far.
  GroupKeys groups();
}
