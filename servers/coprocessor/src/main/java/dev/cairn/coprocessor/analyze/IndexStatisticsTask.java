package dev.cairn.coprocessor.analyze;

import com.google.protobuf.UnsafeByteOperations;
import dev.cairn.base.bytes.Printable;
import dev.cairn.coprocessor.codec.DatumReader;
import dev.cairn.coprocessor.codec.DatumWriter;
import dev.cairn.coprocessor.codec.TableKeys;
import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.scan.RangeScanner;
import dev.cairn.coprocessor.storage.KvSource;
import dev.cairn.coprocessor.task.Task;
import dev.cairn.coprocessor.task.TaskInput;
import java.util.Arrays;
import kvproto.tipb.AnalyzeIndexReq;
import kvproto.tipb.AnalyzeIndexResp;
import kvproto.tipb.SampleCollector;
import org.jspecify.annotations.Nullable;

/// Collects the statistics of an index or a clustered primary key. A value is the datums of the
/// indexed columns as the key has them, so equal values are adjacent and are counted once.
final class IndexStatisticsTask implements Task {
  /// About how many counters of the count-min sketch a step may update for each column.
  private static final int STEP_UPDATES_MAX = 1 << 16;

  private static final int COLUMNS_MAX = 4096;

  private final boolean isClusteredKey;
  private final HistogramBuilder histogram;
  private final CountMinSketch frequencies;
  private final DistinctSketch distinct;
  private final FrequentValues frequent;
  private final RangeScanner scanner;
  private final DatumWriter writer = new DatumWriter();
  private final int columnCount;

  /// The current value, and how often it has occurred.
  private byte[] value = {};

  private long count;

  IndexStatisticsTask(AnalyzeIndexReq request, boolean isClusteredKey, TaskInput input) {
    if (request.getNumColumns() < 1 || request.getNumColumns() > COLUMNS_MAX) {
      throw RequestException.malformed("num_columns must be from 1 to " + COLUMNS_MAX);
    }
    var memory = input.env().memory();
    boolean isVersion2 = request.getVersion() >= 2;
    this.isClusteredKey = isClusteredKey;
    this.columnCount = request.getNumColumns();
    this.histogram = new HistogramBuilder(request.getBucketSize(), isVersion2, memory);
    this.frequencies =
        new CountMinSketch(request.getCmsketchDepth(), request.getCmsketchWidth(), memory);
    this.distinct = new DistinctSketch(request.getSketchSize(), memory);
    this.frequent = new FrequentValues(isVersion2 ? request.getTopNSize() : 0, memory);
    this.scanner =
        new RangeScanner(
            input.ranges(),
            input.source(),
            KvSource.Order.ASCENDING,
            RangeScanner.Parts.KEYS,
            memory);
  }

  @Override
  public @Nullable Result step() {
    int expected = Math.clamp(STEP_UPDATES_MAX / (frequencies.depth() + 1), 1, Batch.ROWS_MAX);
    var pairs = scanner.next(expected);
    for (int row = 0; row < pairs.size(); row++) {
      var next = indexedValue(pairs.key(row));
      if (!Arrays.equals(next, value)) {
        finishValue();
        value = next;
      }
      count++;
    }
    if (!scanner.isFinished()) {
      return null;
    }
    finishValue();
    return new Result(response().toByteString(), null);
  }

  private byte[] indexedValue(byte[] key) {
    try {
      var datums = isClusteredKey ? TableKeys.clusteredHandle(key) : TableKeys.indexColumns(key);
      int start = datums.position();
      datums.skip(columnCount);
      return Arrays.copyOfRange(key, start, datums.position());
    } catch (RequestException e) {
      throw e.in("key " + Printable.marked(key));
    }
  }

  private void finishValue() {
    if (count == 0) {
      return;
    }
    var shared = UnsafeByteOperations.unsafeWrap(value);
    histogram.add(shared, count);
    frequent.add(shared, count);
    writer.clear();
    writer.writeBytes(value);
    distinct.add(writer);
    // TiDB also looks up every prefix of the columns.
    for (var datums = new DatumReader(value); datums.hasRemaining(); ) {
      datums.skip();
      frequencies.add(value, datums.position(), count);
    }
    count = 0;
  }

  private AnalyzeIndexResp response() {
    var top = frequent.toProto();
    for (var entry : top) {
      frequencies.add(entry.getData().toByteArray(), entry.getData().size(), -entry.getCount());
    }
    return AnalyzeIndexResp.newBuilder()
        .setHist(histogram.toProto())
        .setCms(frequencies.toProto().addAllTopN(top))
        .setCollector(SampleCollector.newBuilder().setFmSketch(distinct.toProto()))
        .build();
  }

  @Override
  public void close() {
    scanner.close();
  }
}
