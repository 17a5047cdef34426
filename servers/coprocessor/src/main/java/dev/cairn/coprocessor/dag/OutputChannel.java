package dev.cairn.coprocessor.dag;

import dev.cairn.coprocessor.codec.ResultEncoder;
import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.column.Rows;
import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.MemoryBudget;
import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.executor.BatchExecutor;
import dev.cairn.coprocessor.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import kvproto.tipb.Chunk;
import kvproto.tipb.DAGRequest;
import kvproto.tipb.EncodeType;
import kvproto.tipb.Endian;

/// Encodes chosen columns of an executor's batches, and keeps the chunks for the response.
final class OutputChannel implements Consumer<BatchExecutor.Output> {
  /// A chunk is copied once more when the response is serialized.
  private static final int COPIES = 2;

  private final List<Integer> offsets;
  private final EncodeType encodeType;
  private final ResultEncoder encoder;
  private final MemoryBudget memory;
  private final List<Chunk> chunks = new ArrayList<>();
  private long rows;

  OutputChannel(
      List<SqlType> input, List<Integer> offsets, EncodeType encodeType, EvalContext context) {
    var types = new ArrayList<SqlType>(offsets.size());
    for (int offset : offsets) {
      if (offset < 0 || offset >= input.size()) {
        throw RequestException.malformed(
            "the output refers to column %d of %d"
                .formatted(Integer.toUnsignedLong(offset), input.size()));
      }
      types.add(input.get(offset));
    }
    this.offsets = offsets;
    this.encodeType = encodeType;
    this.encoder = ResultEncoder.of(encodeType, types, context);
    this.memory = context.memory();
  }

  /// The encoding to answer in. Chunks are little-endian only, but every client reads datums.
  static EncodeType encodeType(DAGRequest request) {
    if (request.getEncodeType() == EncodeType.TypeCHBlock) {
      throw RequestException.unsupported("result encoding TypeCHBlock");
    }
    if (request.getEncodeType() == EncodeType.TypeDefault
        || request.getChunkMemoryLayout().getEndian() == Endian.LittleEndian) {
      return request.getEncodeType();
    }
    if (request.getForceEncodeType()) {
      throw RequestException.unsupported("big-endian result encoding");
    }
    return EncodeType.TypeDefault;
  }

  @Override
  public void accept(BatchExecutor.Output output) {
    if (output.rows().isEmpty()) {
      return;
    }
    var columns = new ArrayList<Column>(offsets.size());
    long estimate = 0;
    for (int offset : offsets) {
      var column = output.batch().column(offset, output.rows());
      columns.add(column);
      estimate += estimateBytes(column, output.rows());
    }
    // One long value may be repeated in many rows and columns, so reserve before encoding.
    memory.reserve(estimate);
    var chunk = encoder.encode(columns, output.rows());
    memory.release(estimate);
    memory.reserve((long) COPIES * chunk.getRowsData().size());
    chunks.add(chunk);
    rows += output.rows().size();
  }

  private static long estimateBytes(Column column, Rows rows) {
    long estimate = (long) Long.BYTES * rows.size();
    if (column.type().isBytes()) {
      for (int i = 0; i < rows.size(); i++) {
        estimate += column.isNull(rows.get(i)) ? 0 : column.getBytes(rows.get(i)).length;
      }
    }
    return estimate;
  }

  EncodeType encodeType() {
    return encodeType;
  }

  List<Chunk> chunks() {
    return chunks;
  }

  long rows() {
    return rows;
  }
}
