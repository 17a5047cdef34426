package dev.cairn.coprocessor.plan;

import com.google.protobuf.Message;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.coprocessor.aggregate.AggregationExecutor;
import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.executor.BatchExecutor;
import dev.cairn.coprocessor.executor.IndexLookUpExecutor;
import dev.cairn.coprocessor.executor.LimitExecutor;
import dev.cairn.coprocessor.executor.ProjectionExecutor;
import dev.cairn.coprocessor.executor.SelectionExecutor;
import dev.cairn.coprocessor.executor.SortKey;
import dev.cairn.coprocessor.executor.TopNExecutor;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.scan.IndexScanExecutor;
import dev.cairn.coprocessor.scan.ScanExecutor;
import dev.cairn.coprocessor.scan.TableScanExecutor;
import dev.cairn.coprocessor.storage.KvSource;
import dev.cairn.coprocessor.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import kvproto.tipb.ByItem;
import kvproto.tipb.ExecType;
import kvproto.tipb.Executor;
import kvproto.tipb.IndexScan;
import kvproto.tipb.TableScan;

/// Compiles the executors of one plan, one at a time.
public final class ExecutorCompiler {
  /// How many values the columns of all expressions may hold together. A plan with very many
  /// expressions runs in smaller batches, which also keeps its steps short.
  private static final int VALUES_MAX = 1 << 19;

  private static final int VALUE_BYTES = 12;
  private static final int BATCH_ROWS_MIN = 8;

  /// `Aggregation.pre_agg_mode`, a hint for TiFlash.
  private static final int PRE_AGGREGATION_FIELD = 7;

  private final EvalContext context;
  private long columnCount;

  public ExecutorCompiler(EvalContext context) {
    this.context = context;
  }

  /// Compiles the first executor of a plan.
  public ScanExecutor scan(Executor executor, List<KeyRange> ranges, KvSource source) {
    UnknownFields.refuse(executor);
    ScanExecutor scan =
        switch (executor.getTp()) {
          case TypeTableScan -> new TableScanExecutor(tableScan(executor), ranges, source, context);
          case TypeIndexScan -> new IndexScanExecutor(indexScan(executor), ranges, source, context);
          default ->
              throw RequestException.unsupported(executor.getTp() + " as the first executor");
        };
    columnCount += scan.types().size();
    return scan;
  }

  /// Compiles an executor that reads from `input`.
  public BatchExecutor compile(Executor executor, BatchExecutor input) {
    UnknownFields.refuse(executor);
    var expressions = new ExpressionCompiler(input.types(), context);
    var compiled =
        switch (executor.getTp()) {
          case TypeSelection -> selection(executor, input, expressions);
          case TypeProjection -> projection(executor, input, expressions);
          case TypeLimit -> limit(executor, input, expressions);
          case TypeTopN -> topN(executor, input, expressions);
          case TypeAggregation, TypeStreamAgg -> aggregation(executor, input, expressions);
          default -> throw RequestException.unsupported(executor.getTp() + " after a scan");
        };
    columnCount += expressions.columnCount() + compiled.types().size();
    return compiled;
  }

  /// Compiles an index lookup, whose second input is the scan `table`.
  public BatchExecutor indexLookUp(
      Executor executor,
      Executor table,
      BatchExecutor index,
      Consumer<BatchExecutor.Output> unresolved) {
    UnknownFields.refuse(executor);
    UnknownFields.refuse(table);
    var lookUp = executor.getIndexLookup();
    check(executor, executor.hasIndexLookup(), lookUp, lookUp.getChildrenCount() > 0);
    if (table.getTp() != ExecType.TypeTableScan) {
      throw RequestException.unsupported(table.getTp() + " as the table side of an index lookup");
    }
    var types = tableScan(table).getColumnsList().stream().map(SqlType::of).toList();
    return new IndexLookUpExecutor(index, types, unresolved);
  }

  /// Chooses the largest batch for the executors so far, and reserves the memory of its columns.
  public int reserveBatchRows() {
    int rows = Math.clamp(VALUES_MAX / Math.max(1, columnCount), BATCH_ROWS_MIN, Batch.ROWS_MAX);
    context.memory().reserve(columnCount * rows * VALUE_BYTES);
    return rows;
  }

  private static TableScan tableScan(Executor executor) {
    var scan = executor.getTblScan();
    check(executor, executor.hasTblScan(), scan, false);
    scan.getColumnsList().forEach(UnknownFields::refuse);
    if (scan.getPushedDownFilterConditionsCount() > 0) {
      throw RequestException.unsupported("a filter inside a table scan");
    }
    return scan;
  }

  private static IndexScan indexScan(Executor executor) {
    var scan = executor.getIdxScan();
    check(executor, executor.hasIdxScan(), scan, false);
    scan.getColumnsList().forEach(UnknownFields::refuse);
    return scan;
  }

  private static BatchExecutor selection(
      Executor executor, BatchExecutor input, ExpressionCompiler expressions) {
    var selection = executor.getSelection();
    check(executor, executor.hasSelection(), selection, selection.hasChild());
    return new SelectionExecutor(
        input, expressions.compileConditions(selection.getConditionsList()));
  }

  private static BatchExecutor projection(
      Executor executor, BatchExecutor input, ExpressionCompiler expressions) {
    var projection = executor.getProjection();
    // TiDB also sets the child of a projection in a list, to a copy of the executor before it.
    check(executor, executor.hasProjection(), projection, false);
    return new ProjectionExecutor(input, expressions.compileAll(projection.getExprsList()));
  }

  private BatchExecutor limit(
      Executor executor, BatchExecutor input, ExpressionCompiler expressions) {
    var limit = executor.getLimit();
    check(executor, executor.hasLimit(), limit, limit.hasChild());
    long rows = PlanParser.unsignedUpTo(limit.getLimit(), Long.MAX_VALUE);
    if (limit.getPartitionByCount() == 0) {
      return new LimitExecutor(input, rows, expressions.compileAll(limit.getTruncateKeyExprList()));
    }
    if (limit.getTruncateKeyExprCount() > 0) {
      throw RequestException.unsupported("a limit with both partition_by and truncate_key_expr");
    }
    var partitionKeys = partitionKeys(limit.getPartitionByList(), expressions);
    return new TopNExecutor(input, partitionKeys, List.of(), rows, context.memory());
  }

  private BatchExecutor topN(
      Executor executor, BatchExecutor input, ExpressionCompiler expressions) {
    var topN = executor.getTopN();
    check(executor, executor.hasTopN(), topN, topN.hasChild());
    return new TopNExecutor(
        input,
        partitionKeys(topN.getPartitionByList(), expressions),
        sortKeys(topN.getOrderByList(), expressions),
        PlanParser.unsignedUpTo(topN.getLimit(), Long.MAX_VALUE),
        context.memory());
  }

  private BatchExecutor aggregation(
      Executor executor, BatchExecutor input, ExpressionCompiler expressions) {
    var aggregation = executor.getAggregation();
    checkForm(executor, executor.hasAggregation(), aggregation.hasChild());
    UnknownFields.refuse(aggregation, PRE_AGGREGATION_FIELD);
    var aggregates = new AggregateCompiler(expressions, context);
    var accumulators = aggregation.getAggFuncList().stream().map(aggregates::compile).toList();
    var keys = expressions.compileAggregateArguments(aggregation.getGroupByList());
    return executor.getTp() == ExecType.TypeStreamAgg
        ? AggregationExecutor.stream(input, accumulators, keys, context.memory())
        : AggregationExecutor.hash(
            input, accumulators, keys, context.random().nextLong(), context.memory());
  }

  private static List<SortKey> sortKeys(List<ByItem> items, ExpressionCompiler expressions) {
    var keys = new ArrayList<SortKey>();
    for (var item : items) {
      UnknownFields.refuse(item);
      if (!item.hasExpr()) {
        throw RequestException.malformed("a sort key has no expression");
      }
      keys.add(new SortKey(expressions.compileSortKey(item.getExpr()), item.getDesc()));
    }
    return keys;
  }

  private static List<Expression> partitionKeys(
      List<ByItem> items, ExpressionCompiler expressions) {
    return sortKeys(items, expressions).stream().map(SortKey::expression).toList();
  }

  private static void check(Executor executor, boolean hasBody, Message body, boolean hasChild) {
    checkForm(executor, hasBody, hasChild);
    UnknownFields.refuse(body);
  }

  private static void checkForm(Executor executor, boolean hasBody, boolean hasChild) {
    if (!hasBody) {
      throw RequestException.malformed("executor " + executor.getTp() + " has no description");
    }
    if (hasChild) {
      throw RequestException.unsupported("a plan in tree form (child of " + executor.getTp() + ")");
    }
  }
}
