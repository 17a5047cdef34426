package dev.cairn.coprocessor.executor;

import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.column.Rows;
import dev.cairn.coprocessor.type.SqlType;
import java.util.List;

/// One stage of a plan, which pulls batches from the stage before it. Not thread-safe.
public interface BatchExecutor extends AutoCloseable {
  /// The types of the output columns.
  List<SqlType> types();

  /// Does a bounded amount of work: it reads at most one batch from its input.
  ///
  /// @param expected how many rows a scan reads, from 1 to [Batch#ROWS_MAX]
  Output next(int expected);

  /// How many rows the executor holds back until its input ends.
  default int bufferedRows() {
    return 0;
  }

  /// A batch, valid until the next call.
  ///
  /// @param rows the batch's output rows, possibly none; the caller may change the list
  /// @param isLast whether the executor has finished
  record Output(Batch batch, Rows rows, boolean isLast) {
    /// No rows.
    public static Output empty(boolean isLast) {
      return new Output(
          (offset, _) -> {
            throw new IllegalStateException("column " + offset + " of an empty batch was read");
          },
          new Rows(),
          isLast);
    }
  }

  @Override
  void close();
}
