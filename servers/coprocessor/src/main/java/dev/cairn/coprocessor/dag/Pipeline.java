package dev.cairn.coprocessor.dag;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Clock;
import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.executor.BatchExecutor;
import dev.cairn.coprocessor.plan.ExecutorCompiler;
import dev.cairn.coprocessor.storage.KvSource;
import java.util.ArrayList;
import java.util.List;
import kvproto.tipb.DAGRequest;
import kvproto.tipb.ExecType;
import kvproto.tipb.IntermediateOutput;
import kvproto.tipb.SelectResponse;
import org.jspecify.annotations.Nullable;

/// The executors of a plan, connected to each other and to the response.
///
/// Each executor reads from the one before it. The exception is an index lookup: the table scan
/// that precedes it only describes its output, and it reads from the executor before that.
final class Pipeline implements AutoCloseable {
  private final DAGRequest request;
  private final EvalContext context;
  private final PagedScan scan;

  /// By position in the plan; null for the table scan of an index lookup.
  private final @Nullable MeteredExecutor[] stages;

  private final List<OutputChannel> intermediate = new ArrayList<>();
  private final BatchExecutor last;
  private final OutputChannel output;
  private final int batchRowsMax;

  /// Reads nothing yet, so there is nothing to close if it throws.
  Pipeline(
      DAGRequest request,
      List<KeyRange> ranges,
      KvSource source,
      EvalContext context,
      Clock clock) {
    this.request = request;
    this.context = context;
    var compiler = new ExecutorCompiler(context);
    scan = new PagedScan(compiler.scan(request.getExecutors(0), ranges, source));
    stages = new MeteredExecutor[request.getExecutorsCount()];
    var stage = new MeteredExecutor(scan, clock);
    stages[0] = stage;
    for (int i = 1; i < stages.length; i++) {
      if (!isLookUp(request, i + 1)) {
        stage = new MeteredExecutor(compile(compiler, i, stage), clock);
        stages[i] = stage;
      }
    }
    checkLinks(request, intermediate.size());
    last = stage;
    output = channel(last, request.getOutputOffsetsList());
    batchRowsMax = compiler.reserveBatchRows();
  }

  private BatchExecutor compile(ExecutorCompiler compiler, int position, BatchExecutor input) {
    var executor = request.getExecutors(position);
    if (!isLookUp(request, position)) {
      return compiler.compile(executor, input);
    }
    int index = intermediate.size();
    if (index == request.getIntermediateOutputChannelsCount()
        || request.getIntermediateOutputChannels(index).getExecutorIdx() != position) {
      throw RequestException.malformed("an index lookup has no intermediate output channel");
    }
    var channel =
        channel(input, request.getIntermediateOutputChannels(index).getOutputOffsetsList());
    intermediate.add(channel);
    return compiler.indexLookUp(executor, request.getExecutors(position - 1), input, channel);
  }

  private OutputChannel channel(BatchExecutor executor, List<Integer> offsets) {
    return new OutputChannel(executor.types(), offsets, OutputChannel.encodeType(request), context);
  }

  /// A lookup has an executor and a table scan before it.
  private static boolean isLookUp(DAGRequest request, int position) {
    return position >= 2
        && position < request.getExecutorsCount()
        && request.getExecutors(position).getTp() == ExecType.TypeIndexLookUp;
  }

  private static void checkLinks(DAGRequest request, int channelsUsed) {
    for (int i = 0; i < request.getExecutorsCount(); i++) {
      int sent = request.getExecutors(i).getParentIdx();
      int parent = sent == 0 ? i + 1 : sent;
      if (parent != (isLookUp(request, i + 2) ? i + 2 : i + 1)) {
        throw RequestException.unsupported(
            "a plan in which executor %d has the parent %d".formatted(i, parent));
      }
    }
    if (channelsUsed != request.getIntermediateOutputChannelsCount()) {
      throw RequestException.malformed("an intermediate output channel has no index lookup");
    }
  }

  int batchRowsMax() {
    return batchRowsMax;
  }

  /// Moves one batch through the executors, and returns whether they have finished.
  boolean advance(int expected) {
    var batch = last.next(expected);
    output.accept(batch);
    return batch.isLast();
  }

  PagedScan scan() {
    return scan;
  }

  long outputRows() {
    long rows = output.rows();
    for (var channel : intermediate) {
      rows += channel.rows();
    }
    return rows;
  }

  long bufferedRows() {
    long rows = 0;
    for (var stage : stages) {
      rows += stage == null ? 0 : stage.bufferedRows();
    }
    return rows;
  }

  /// The rows and statistics of the finished executors.
  SelectResponse.Builder response() {
    var response =
        SelectResponse.newBuilder()
            .setEncodeType(output.encodeType())
            .addAllChunks(output.chunks());
    for (var channel : intermediate) {
      response.addIntermediateOutputs(
          IntermediateOutput.newBuilder()
              .setEncodeType(channel.encodeType())
              .addAllChunks(channel.chunks()));
    }
    if (request.getCollectRangeCounts()) {
      for (long rows : scan.rowsPerRange()) {
        response.addOutputCounts(rows);
      }
    }
    if (request.getCollectExecutionSummaries()) {
      for (var stage : stages) {
        response.addExecutionSummaries(
            stage == null ? MeteredExecutor.summary(0, 0, 0) : stage.summary());
      }
    }
    return response;
  }

  @Override
  public void close() {
    last.close();
  }
}
