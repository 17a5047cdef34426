package dev.cairn.coprocessor.dag;

import dev.cairn.base.env.Clock;
import dev.cairn.coprocessor.executor.BatchExecutor;
import dev.cairn.coprocessor.type.SqlType;
import java.util.List;
import kvproto.tipb.ExecutorExecutionSummary;

/// Records what an executor does, for `EXPLAIN ANALYZE`. Its time includes that of its input.
final class MeteredExecutor implements BatchExecutor {
  private final BatchExecutor executor;
  private final Clock clock;
  private long nanos;
  private long rows;
  private long iterations;

  MeteredExecutor(BatchExecutor executor, Clock clock) {
    this.executor = executor;
    this.clock = clock;
  }

  /// TiDB ignores a summary that leaves out one of these numbers.
  static ExecutorExecutionSummary summary(long nanos, long rows, long iterations) {
    return ExecutorExecutionSummary.newBuilder()
        .setTimeProcessedNs(nanos)
        .setNumProducedRows(rows)
        .setNumIterations(iterations)
        .build();
  }

  ExecutorExecutionSummary summary() {
    return summary(nanos, rows, iterations);
  }

  @Override
  public List<SqlType> types() {
    return executor.types();
  }

  @Override
  public int bufferedRows() {
    return executor.bufferedRows();
  }

  @Override
  public Output next(int expected) {
    long start = clock.monotonicNanos();
    var output = executor.next(expected);
    nanos += clock.monotonicNanos() - start;
    rows += output.rows().size();
    iterations++;
    return output;
  }

  @Override
  public void close() {
    executor.close();
  }
}
