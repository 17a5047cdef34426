package dev.cairn.coprocessor.column;

import java.util.Arrays;
import java.util.function.IntPredicate;

/// A reusable list of ascending row numbers: the rows of a [Batch] that a step works on.
public final class Rows {
  private int[] rows = new int[8];
  private int size;

  public int size() {
    return size;
  }

  public boolean isEmpty() {
    return size == 0;
  }

  public int get(int index) {
    return rows[index];
  }

  /// One more than the last row number, or 0.
  public int end() {
    return size == 0 ? 0 : rows[size - 1] + 1;
  }

  public void add(int row) {
    if (size == rows.length) {
      rows = Arrays.copyOf(rows, size * 2);
    }
    rows[size++] = row;
  }

  public void clear() {
    size = 0;
  }

  /// Keeps at most the first `count` rows.
  public void truncate(int count) {
    size = Math.min(size, count);
  }

  /// Becomes the rows from 0 to `count - 1`.
  public void setFirst(int count) {
    clear();
    for (int row = 0; row < count; row++) {
      add(row);
    }
  }

  /// Becomes those rows of `source`, which may be this list, that pass `test`.
  public void setFiltered(Rows source, IntPredicate test) {
    int count = source.size;
    var candidates = source.rows;
    clear();
    for (int i = 0; i < count; i++) {
      if (test.test(candidates[i])) {
        add(candidates[i]);
      }
    }
  }
}
