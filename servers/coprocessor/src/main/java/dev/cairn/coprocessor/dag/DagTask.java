package dev.cairn.coprocessor.dag;

import com.google.protobuf.ByteString;
import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.Resources;
import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.plan.PlanParser;
import dev.cairn.coprocessor.task.Task;
import dev.cairn.coprocessor.task.TaskInput;
import java.util.Objects;
import kvproto.tipb.DAGRequest;
import kvproto.tipb.ExecType;
import kvproto.tipb.SelectResponse;
import org.jspecify.annotations.Nullable;

/// Runs a plan, one batch per step, until its ranges are scanned or its page is full.
///
/// A page is limited by the rows that it returns, which include the groups and top-N rows that
/// executors hold, or by the bytes that it scans. As in TiKV, the limits are checked between
/// batches, so a page may exceed them by one batch.
public final class DagTask implements Task {
  private static final int FIRST_BATCH_ROWS = 256;

  /// A page also ends when its output, groups and top-N rows take this much memory, so that wide
  /// rows do not exceed the budget.
  private static final long PAGE_MEMORY_BYTES = 8 << 20;

  private final DAGRequest request;
  private final EvalContext context;
  private final long pageRows;
  private final long pageBytes;
  private final @Nullable CountingSource counted;
  private final Pipeline pipeline;
  private final CountingBudget memory;
  private final long planBytes;
  private int batchRows;

  private DagTask(DAGRequest request, EvalContext context, CountingBudget memory, TaskInput input) {
    this.memory = memory;
    this.request = request;
    this.context = context;
    pageRows = PlanParser.unsignedUpTo(input.paging().rows(), Long.MAX_VALUE);
    pageBytes = PlanParser.unsignedUpTo(input.paging().bytes(), Long.MAX_VALUE);
    counted = pageBytes > 0 && keepsNoState(request) ? new CountingSource(input.source()) : null;
    var source = counted == null ? input.source() : counted;
    pipeline = new Pipeline(request, input.ranges(), source, context, input.env().clock());
    planBytes = memory.held();
    batchRows = (int) (pageRows > 0 ? Math.min(pageRows, FIRST_BATCH_ROWS) : FIRST_BATCH_ROWS);
  }

  /// Compiles the plan, or throws [dev.cairn.coprocessor.context.RequestException].
  public static Task open(TaskInput input) {
    var request = PlanParser.parse(input.plan(), input.env().memory());
    var memory = new CountingBudget(input.env().memory());
    var resources =
        new Resources(input.env().clock(), input.env().random(), memory, input.env().stop());
    var context = new EvalContext(request.getFlags(), PlanParser.settings(request), resources);
    try {
      return new DagTask(request, context, memory, input);
    } catch (SqlException e) {
      return new Finished(failure(e, request, context));
    }
  }

  /// TiKV applies the limit in bytes only to such plans.
  private static boolean keepsNoState(DAGRequest request) {
    for (int i = 1; i < request.getExecutorsCount(); i++) {
      var type = request.getExecutors(i).getTp();
      if (type != ExecType.TypeSelection && type != ExecType.TypeProjection) {
        return false;
      }
    }
    return true;
  }

  @Override
  public @Nullable Result step() {
    try {
      if (pipeline.advance(Math.min(batchRows, pipeline.batchRowsMax()))) {
        return new Result(encode(pipeline.response(), request, context), pipeline.scan().page());
      }
    } catch (SqlException e) {
      return failure(e, request, context);
    }
    if (isPageFull()) {
      pipeline.scan().endPage();
    }
    batchRows = Math.min(batchRows * 2, Batch.ROWS_MAX);
    return null;
  }

  @Override
  public void endPage() {
    if (pageRows > 0 || pageBytes > 0) {
      pipeline.scan().endPage();
    }
  }

  private boolean isPageFull() {
    if (counted != null && counted.bytes() >= pageBytes) {
      return true;
    }
    if ((pageRows > 0 || pageBytes > 0) && memory.held() - planBytes >= PAGE_MEMORY_BYTES) {
      return true;
    }
    // A top-N that holds exactly one page will hold no more, so it may go on.
    return pageRows > 0
        && (pipeline.outputRows() >= pageRows || pipeline.bufferedRows() > pageRows);
  }

  private static Result failure(SqlException error, DAGRequest request, EvalContext context) {
    var response = SelectResponse.newBuilder().setError(message(error));
    return new Result(encode(response, request, context), null);
  }

  private static ByteString encode(
      SelectResponse.Builder response, DAGRequest request, EvalContext context) {
    var warnings = context.warnings();
    long count =
        request.hasMaxWarningCount()
            ? PlanParser.unsignedUpTo(request.getMaxWarningCount(), warnings.size())
            : warnings.size();
    for (int i = 0; i < count; i++) {
      response.addWarnings(message(warnings.get(i)));
    }
    return response.setWarningCount(context.warningCount()).build().toByteString();
  }

  private static kvproto.tipb.Error message(SqlException error) {
    return kvproto.tipb.Error.newBuilder()
        .setCode(error.code())
        .setMsg(Objects.requireNonNullElse(error.getMessage(), ""))
        .build();
  }

  @Override
  public void close() {
    pipeline.close();
  }

  /// A task whose result was known when its plan was compiled.
  private record Finished(Result step) implements Task {
    @Override
    public void close() {}
  }
}
