package dev.cairn.coprocessor.analyze;

import dev.cairn.coprocessor.codec.DatumWriter;
import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.MemoryBudget;
import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.scan.ScanExecutor;
import dev.cairn.coprocessor.scan.TableScanExecutor;
import dev.cairn.coprocessor.task.Task;
import dev.cairn.coprocessor.task.TaskInput;
import java.util.ArrayList;
import java.util.List;
import kvproto.tipb.AnalyzeColumnGroup;
import kvproto.tipb.AnalyzeColumnsReq;
import kvproto.tipb.RowSampleCollector;
import kvproto.tipb.TableScan;
import org.jspecify.annotations.Nullable;

/// Samples the rows of a table, and counts over all rows for each column and group of columns.
final class RowSamplingTask implements Task {
  /// About how many values a step may hash.
  private static final int STEP_VALUES_MAX = 1 << 14;

  private final ScanExecutor scan;
  private final SampledRow row;
  private final RowSampler sampler;
  private final int stepRows;

  /// What is counted: the columns, then the groups of more than one.
  private final List<ColumnTotals> counted = new ArrayList<>();

  /// What is reported: the columns, then all groups.
  private final List<ColumnTotals> reported = new ArrayList<>();

  private long rowCount;

  RowSamplingTask(AnalyzeColumnsReq request, TaskInput input) {
    // Samples hold TIMESTAMPs in UTC, so the statement's time zone does not matter.
    var context = new EvalContext(0, EvalContext.Settings.DEFAULT, input.env());
    var table =
        TableScan.newBuilder()
            .addAllColumns(request.getColumnsInfoList())
            .addAllPrimaryColumnIds(request.getPrimaryColumnIdsList())
            .addAllPrimaryPrefixColumnIds(request.getPrimaryPrefixColumnIdsList());
    this.scan = new TableScanExecutor(table.build(), input.ranges(), input.source(), context);
    this.row = new SampledRow(scan.types(), context.memory());
    this.sampler =
        new RowSampler(
            request.getSampleSize(), request.getSampleRate(), context.random(), context.memory());
    var writer = new DatumWriter();
    int columnCount = request.getColumnsInfoCount();
    long values = columnCount;
    for (int offset = 0; offset < columnCount; offset++) {
      count(new int[] {offset}, request.getSketchSize(), context.memory(), writer);
    }
    for (var group : request.getColumnGroupsList()) {
      var offsets = offsets(group, columnCount);
      values += offsets.length;
      if (offsets.length == 1) {
        reported.add(counted.get(offsets[0]));
      } else {
        count(offsets, request.getSketchSize(), context.memory(), writer);
      }
    }
    this.stepRows = Math.clamp(STEP_VALUES_MAX / (values + 1), 1, Batch.ROWS_MAX);
  }

  private void count(int[] offsets, long sketchSize, MemoryBudget memory, DatumWriter writer) {
    counted.add(new ColumnTotals(offsets, new DistinctSketch(sketchSize, memory), writer));
    reported.add(counted.getLast());
  }

  private static int[] offsets(AnalyzeColumnGroup group, int columnCount) {
    var offsets = group.getColumnOffsetsList();
    if (offsets.stream().anyMatch(offset -> offset < 0 || offset >= columnCount)) {
      throw RequestException.malformed(
          "a column group has an offset outside the " + columnCount + " columns");
    }
    return offsets.stream().mapToInt(Long::intValue).toArray();
  }

  @Override
  public @Nullable Result step() {
    var output = scan.next(stepRows);
    var rows = output.rows();
    var columns = new ArrayList<Column>();
    for (int offset = 0; offset < scan.types().size(); offset++) {
      columns.add(output.batch().column(offset, rows));
    }
    for (int i = 0; i < rows.size(); i++) {
      row.set(columns, rows.get(i));
      for (var totals : counted) {
        totals.add(row);
      }
      long weight = sampler.draw();
      if (weight != RowSampler.SKIP) {
        sampler.add(row.toProto(weight));
      }
    }
    rowCount += rows.size();
    if (!output.isLast()) {
      return null;
    }
    var collector = RowSampleCollector.newBuilder().setCount(rowCount);
    reported.forEach(totals -> totals.addTo(collector));
    return new Result(sampler.response(collector.build()), null);
  }

  @Override
  public void close() {
    scan.close();
  }
}
