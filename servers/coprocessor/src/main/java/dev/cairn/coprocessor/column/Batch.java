package dev.cairn.coprocessor.column;

/// The columns of up to [#ROWS_MAX] rows. A batch may decode a column only when it is read, and
/// only for the rows asked for, so that a filter saves the work for the rows it drops.
public interface Batch {
  int ROWS_MAX = 1024;

  /// The column at `offset`, in which at least `rows` are set.
  Column column(int offset, Rows rows);
}
