package dev.cairn.coprocessor.executor;

import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Keeps the first rows. With tie keys it also keeps the following rows whose keys equal those of
/// the last one, which lets TiDB sort by a column of which an index has only a prefix.
public final class LimitExecutor implements BatchExecutor {
  private final BatchExecutor input;
  private final @Nullable KeyRuns ties;
  private long remaining;

  /// The fewest rows to ask for. It grows while a filter drops rows or ties continue.
  private int batchRowsMin = 1;

  public LimitExecutor(BatchExecutor input, long limit, List<Expression> tieKeys) {
    this.input = input;
    this.remaining = limit;
    this.ties = tieKeys.isEmpty() || limit == 0 ? null : new KeyRuns(tieKeys);
  }

  @Override
  public List<SqlType> types() {
    return input.types();
  }

  @Override
  public Output next(int expected) {
    if (remaining == 0 && ties == null) {
      return Output.empty(true);
    }
    int asked = (int) Math.min(expected, Math.max(remaining, batchRowsMin));
    var output = input.next(asked);
    var rows = output.rows();
    if (rows.size() < asked || remaining == 0) {
      batchRowsMin = Math.min(Batch.ROWS_MAX, asked * 2);
    }
    if (rows.isEmpty() || rows.size() < remaining) {
      remaining -= rows.size();
      return output;
    }
    int kept = ties == null ? (int) remaining : endOfTies(ties, output);
    boolean isLast = output.isLast() || ties == null || kept < rows.size();
    remaining = 0;
    rows.truncate(kept);
    return new Output(output.batch(), rows, isLast);
  }

  private int endOfTies(KeyRuns runs, Output output) {
    var rows = output.rows();
    runs.load(output.batch(), rows);
    int end = (int) remaining;
    if (end > 0) {
      runs.advance(rows.get(end - 1));
    }
    while (end < rows.size() && !runs.advance(rows.get(end))) {
      end++;
    }
    return end;
  }

  @Override
  public void close() {
    input.close();
  }
}
