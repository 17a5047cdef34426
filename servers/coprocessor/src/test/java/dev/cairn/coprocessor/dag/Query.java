package dev.cairn.coprocessor.dag;

import static dev.cairn.coprocessor.dag.Plans.DECIMAL;
import static dev.cairn.coprocessor.dag.Plans.column;
import static dev.cairn.coprocessor.dag.Plans.type;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.coprocessor.codec.DatumReader;
import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.context.TestContexts;
import dev.cairn.coprocessor.task.Task;
import dev.cairn.coprocessor.task.TaskInput;
import dev.cairn.coprocessor.type.SqlType;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import kvproto.tipb.Chunk;
import kvproto.tipb.DAGRequest;
import kvproto.tipb.SelectResponse;

/// Runs a plan as TiDB does, page by page, and returns its rows as text.
final class Query {
  private static final int STEPS_MAX = 100_000;

  private final Table table;
  private final DAGRequest.Builder plan;
  private List<SqlType> output = List.of();
  private List<KeyRange> ranges = List.of(Table.range(0, Long.MAX_VALUE));
  private TaskInput.Paging paging = TaskInput.Paging.NONE;
  private long memoryBytes = 256 << 20;
  private boolean endsPagesEarly;

  Query(Table table, DAGRequest.Builder plan) {
    this.table = table;
    this.plan = plan;
  }

  /// Asks for the first columns, which have these types.
  Query returning(SqlType... types) {
    return returning(List.of(types));
  }

  Query returning(List<SqlType> types) {
    output = types;
    plan.clearOutputOffsets()
        .addAllOutputOffsets(IntStream.range(0, types.size()).boxed().toList());
    return this;
  }

  Query with(Consumer<DAGRequest.Builder> change) {
    change.accept(plan);
    return this;
  }

  Query backward() {
    plan.getExecutorsBuilder(0).getTblScanBuilder().setDesc(true);
    return this;
  }

  Query in(KeyRange... keyRanges) {
    ranges = List.of(keyRanges);
    return this;
  }

  Query paged(long rows, long bytes) {
    paging = new TaskInput.Paging(rows, bytes);
    return this;
  }

  Query endingPagesEarly() {
    endsPagesEarly = true;
    return this;
  }

  Query withMemory(long bytes) {
    memoryBytes = bytes;
    return this;
  }

  ByteString encoded() {
    return plan.build().toByteString();
  }

  Task.Result run(ByteString encoded) {
    return run(encoded, ranges);
  }

  private Task.Result run(ByteString encoded, List<KeyRange> remaining) {
    var resources = TestContexts.resources(memoryBytes);
    try (var task = DagTask.open(new TaskInput(encoded, remaining, paging, table, resources))) {
      for (int i = 0; i < STEPS_MAX; i++) {
        var result = task.step();
        if (result != null) {
          return result;
        }
        if (endsPagesEarly) {
          task.endPage();
        }
      }
    }
    throw new AssertionError("the task does not finish");
  }

  SelectResponse response() {
    return parse(run(encoded()));
  }

  List<String> rows() {
    return pages().stream().flatMap(List::stream).toList();
  }

  List<List<String>> pages() {
    var pages = new ArrayList<List<String>>();
    var remaining = ranges;
    while (!remaining.isEmpty()) {
      assertThat(pages).hasSizeLessThan(1000);
      var result = run(encoded(), remaining);
      var response = parse(result);
      assertThat(response.getError().getMsg()).isEmpty();
      pages.add(decode(response.getChunksList(), output));
      var scanned = result.scanned();
      remaining = scanned == null ? List.of() : after(scanned, remaining);
    }
    return pages;
  }

  private List<KeyRange> after(KeyRange scanned, List<KeyRange> before) {
    boolean isBackward = plan.getExecutors(0).getTblScan().getDesc();
    var cut = isBackward ? scanned.start() : scanned.end();
    var rest = new ArrayList<KeyRange>();
    for (var range : before) {
      var start = !isBackward && cut.compareTo(range.start()) > 0 ? cut : range.start();
      var end = isBackward && cut.compareTo(range.end()) < 0 ? cut : range.end();
      if (start.compareTo(end) < 0) {
        rest.add(new KeyRange(start, end));
      }
    }
    return rest;
  }

  private static SelectResponse parse(Task.Result result) {
    try {
      return SelectResponse.parseFrom(result.data());
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }

  static List<String> decode(List<Chunk> chunks, List<SqlType> types) {
    var rows = new ArrayList<String>();
    for (var chunk : chunks) {
      var reader = new DatumReader(chunk.getRowsData().toByteArray());
      while (reader.hasRemaining()) {
        rows.add(types.stream().map(type -> read(reader, type)).collect(Collectors.joining(",")));
      }
    }
    return rows;
  }

  private static String read(DatumReader reader, SqlType type) {
    var column = new Column(type.evalType());
    column.ensureCapacity(1);
    reader.read(type, ZoneOffset.UTC, column, 0);
    if (column.isNull(0)) {
      return "NULL";
    }
    return switch (type.evalType()) {
      case INT, DURATION ->
          type.isUnsigned()
              ? Long.toUnsignedString(column.getLong(0))
              : Long.toString(column.getLong(0));
      case REAL -> Double.toString(column.getDouble(0));
      case DECIMAL -> column.getDecimal(0).toString();
      case DATETIME -> column.getDateTime(0).toString();
      default -> new String(column.getBytes(0), StandardCharsets.UTF_8);
    };
  }
}
