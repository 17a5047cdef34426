package dev.cairn.coprocessor;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.StringValue;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.testing.ManualClock;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.coprocessor.context.Resources;
import dev.cairn.coprocessor.context.TestContexts;
import dev.cairn.coprocessor.storage.KvCursor;
import dev.cairn.coprocessor.storage.KvSource;
import dev.cairn.coprocessor.task.Task;
import dev.cairn.coprocessor.task.TaskInput;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.zip.GZIPInputStream;
import kvproto.coprocessor.Request;
import kvproto.coprocessor.Response;
import kvproto.kvrpcpb.ScanResponse;
import kvproto.tipb.SelectResponse;
import org.junit.jupiter.api.Test;

/// Replays requests that TiDB sent for random queries whose results the reference confirmed. After
/// a change to the order of groups, the size of chunks or the text of a message, record them again
/// (docs/internals/testing.md).
///
/// ```
/// file = gzip(ScanResponse (StringValue Request Response)*)    each message is length-delimited
/// ```
///
/// The ScanResponse holds the tables' pairs, and the StringValue is the SQL statement.
final class ReplayTest {

  private final NavigableMap<Key, byte[]> pairs = new TreeMap<>();

  @Test
  void everyRecordedRequestGetsItsRecordedResponse() throws IOException {
    ByteArrayInputStream in;
    try (var file =
        new GZIPInputStream(ReplayTest.class.getResourceAsStream("/recorded-requests.gz"))) {
      in = new ByteArrayInputStream(file.readAllBytes());
    }
    for (var pair : ScanResponse.parseDelimitedFrom(in).getPairsList()) {
      pairs.put(key(pair.getKey()), pair.getValue().toByteArray());
    }
    int replayed = 0;
    for (; in.available() > 0; replayed++) {
      var sql = StringValue.parseDelimitedFrom(in).getValue();
      var result = run(Request.parseDelimitedFrom(in));
      var expected = Response.parseDelimitedFrom(in);
      assertThat(comparable(result.data())).as(sql).isEqualTo(comparable(expected.getData()));
      assertThat(result.scanned())
          .as(sql)
          .isEqualTo(expected.hasRange() ? range(expected.getRange()) : null);
    }
    assertThat(replayed).isGreaterThan(700);
  }

  private Task.Result run(Request request) {
    var defaults = TestContexts.resources();
    var resources =
        new Resources(
            // A cast from a time of day takes today's date, so use the recorded time.
            new ManualClock(0, Timestamps.physicalMillis(request.getStartTs())),
            defaults.random(),
            defaults.memory(),
            defaults.stop());
    var ranges = request.getRangesList().stream().map(ReplayTest::range).toList();
    var paging = new TaskInput.Paging(request.getPagingSize(), request.getPagingSizeBytes());
    var input = new TaskInput(request.getData(), ranges, paging, this::open, resources);
    try (var task = Coprocessor.open(request.getTp(), input)) {
      var result = task.step();
      while (result == null) {
        result = task.step();
      }
      return result;
    }
  }

  /// Without the times and the order of warnings, which the reference does not confirm.
  private static SelectResponse comparable(ByteString data) throws IOException {
    var response = SelectResponse.parseFrom(data).toBuilder();
    response
        .getExecutionSummariesBuilderList()
        .forEach(summary -> summary.clearTimeProcessedNs().clearNumIterations());
    var warnings =
        response.getWarningsList().stream()
            .sorted(Comparator.comparing(warning -> warning.getMsg()))
            .toList();
    return response.clearWarnings().addAllWarnings(warnings).build();
  }

  private KvCursor open(KeyRange range, KvSource.Order order, boolean keysOnly) {
    var part = pairs.subMap(range.start(), true, range.end(), false);
    return new Cursor(
        (order == KvSource.Order.ASCENDING ? part : part.descendingMap()).entrySet().iterator(),
        keysOnly);
  }

  private static KeyRange range(kvproto.coprocessor.KeyRange range) {
    return new KeyRange(key(range.getStart()), key(range.getEnd()));
  }

  private static Key key(ByteString bytes) {
    return Key.of(bytes.toByteArray());
  }

  private static final class Cursor implements KvCursor {
    private final Iterator<Map.Entry<Key, byte[]>> entries;
    private final boolean keysOnly;
    private Map.Entry<Key, byte[]> current;

    Cursor(Iterator<Map.Entry<Key, byte[]>> entries, boolean keysOnly) {
      this.entries = entries;
      this.keysOnly = keysOnly;
    }

    @Override
    public boolean next(int expected) {
      current = entries.hasNext() ? entries.next() : null;
      return current != null;
    }

    @Override
    public byte[] key() {
      return current.getKey().bytes();
    }

    @Override
    public byte[] value() {
      return keysOnly ? new byte[0] : current.getValue();
    }

    @Override
    public long commitTs() {
      return 1;
    }

    @Override
    public void close() {}
  }
}
