package dev.cairn.coprocessor;

import dev.cairn.coprocessor.analyze.AnalyzeTask;
import dev.cairn.coprocessor.checksum.ChecksumTask;
import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.dag.DagTask;
import dev.cairn.coprocessor.task.Task;
import dev.cairn.coprocessor.task.TaskInput;

/// Opens the task for a request.
public final class Coprocessor {
  public static final long DAG = 103;
  public static final long ANALYZE = 104;
  public static final long CHECKSUM = 105;

  private Coprocessor() {}

  /// Throws [RequestException] for a request that is malformed or not supported.
  public static Task open(long type, TaskInput input) {
    if (type == DAG) {
      return DagTask.open(input);
    }
    if (type == ANALYZE) {
      return AnalyzeTask.open(input);
    }
    if (type == CHECKSUM) {
      return ChecksumTask.open(input);
    }
    throw RequestException.unsupported("request type " + type);
  }
}
