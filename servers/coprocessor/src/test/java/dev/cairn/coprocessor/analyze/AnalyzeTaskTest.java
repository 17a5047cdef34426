package dev.cairn.coprocessor.analyze;

import static dev.cairn.coprocessor.scan.StoredPairs.INDEX;
import static dev.cairn.coprocessor.scan.StoredPairs.RECORD;
import static dev.cairn.coprocessor.scan.StoredPairs.column;
import static dev.cairn.coprocessor.scan.StoredPairs.hex;
import static dev.cairn.coprocessor.scan.StoredPairs.id;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.cairn.coprocessor.codec.DatumReader;
import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.scan.StoredPairs;
import dev.cairn.coprocessor.type.EvalType;
import dev.cairn.coprocessor.type.SqlType;
import dev.cairn.coprocessor.type.TypeCode;
import java.time.ZoneOffset;
import java.util.List;
import kvproto.tipb.AnalyzeColumnGroup;
import kvproto.tipb.AnalyzeColumnsReq;
import kvproto.tipb.AnalyzeColumnsResp;
import kvproto.tipb.AnalyzeIndexReq;
import kvproto.tipb.AnalyzeIndexResp;
import kvproto.tipb.AnalyzeReq;
import kvproto.tipb.AnalyzeType;
import kvproto.tipb.Bucket;
import kvproto.tipb.CMSketchTopN;
import kvproto.tipb.FMSketch;
import kvproto.tipb.RowSample;
import kvproto.tipb.RowSampleCollector;
import org.junit.jupiter.api.Test;

class AnalyzeTaskTest {
  private static final long MEMORY_BYTES = 16 << 20;

  private final StoredPairs pairs = new StoredPairs();

  @Test
  void totalsCoverColumnsAndGroupsAndFollowTheCollation() throws InvalidProtocolBufferException {
    pairs.put(RECORD + id(1), "0804 020261").put(RECORD + id(2), "0804 02044120");
    pairs.put(RECORD + id(3), "00");
    var collector =
        sample(
            handles()
                .addColumnsInfo(column(2, TypeCode.VARCHAR).setCollation(-45))
                .addColumnGroups(AnalyzeColumnGroup.newBuilder().addColumnOffsets(1))
                .addColumnGroups(
                    AnalyzeColumnGroup.newBuilder().addAllColumnOffsets(List.of(1L, 0L)))
                .setSampleRate(1));
    assertThat(collector.getCount()).isEqualTo(3);
    assertThat(collector.getNullCountsList()).containsExactly(0L, 1L, 1L, 0L);
    assertThat(collector.getTotalSizeList()).containsExactly(3L, 5L, 5L, 8L);
    assertThat(collector.getFmSketchList())
        .map(FMSketch::getHashsetCount)
        .containsExactly(3, 1, 1, 3);
    assertThat(collector.getSamplesList())
        .map(row -> row.getRowList())
        .hasSize(3)
        .contains(List.of(bytes("0804"), bytes("02044120")));
  }

  /// TiDB's own sketch gives this estimate for the same column.
  @Test
  void valuesAreHashedAsInTiDb() throws InvalidProtocolBufferException {
    putRows(30_000);
    var sketch = sample(handles()).getFmSketch(0);
    assertThat((sketch.getMask() + 1) * sketch.getHashsetCount()).isEqualTo(29_464);
  }

  @Test
  void aSampleOfFixedSizeHasTheRowsWithTheGreatestWeights() throws InvalidProtocolBufferException {
    putRows(5000);
    assertThat(sample(handles().setSampleSize(50)).getSamplesList())
        .hasSize(50)
        .allMatch(row -> row.getWeight() > Long.MAX_VALUE * 0.9);
  }

  @Test
  void aSampleRateChoosesThatShareOfTheRows() throws InvalidProtocolBufferException {
    putRows(5000);
    assertThat(sample(handles().setSampleRate(0.2)).getSamplesCount()).isBetween(700, 1300);
  }

  @Test
  void aSampleBeyondTheMemoryBudgetIsThinnedEvenly() throws InvalidProtocolBufferException {
    putRows(5000);
    var request = sampling(handles().setSketchSize(10).setSampleRate(1)).toByteString();
    var thinned =
        AnalyzeColumnsResp.parseFrom(pairs.run(AnalyzeTask::open, request, 200_000))
            .getRowCollector();
    assertThat(thinned.getCount()).isEqualTo(5000);
    assertThat(thinned.getSamplesCount()).isBetween(500, 1000);
    var handles = thinned.getSamplesList().stream().mapToLong(AnalyzeTaskTest::handle);
    assertThat(handles.average().orElseThrow()).isBetween(2000.0, 3000.0);
    var few = sampling(handles().setSketchSize(10).setSampleSize(10)).toByteString();
    var response = AnalyzeColumnsResp.parseFrom(pairs.run(AnalyzeTask::open, few, 200_000));
    assertThat(response.getRowCollector().getSamplesCount()).isEqualTo(10);
  }

  @Test
  void anIndexGetsAHistogramAndItsMostFrequentValues() throws InvalidProtocolBufferException {
    long[] values = {1, 2, 2, 2, 3, 4, 4, 5};
    for (int i = 0; i < values.length; i++) {
      pairs.put(INDEX + "03" + id(values[i]) + "03" + id(i), "30");
    }
    var request = AnalyzeReq.newBuilder().setIdxReq(index()).build().toByteString();
    var response = AnalyzeIndexResp.parseFrom(pairs.run(AnalyzeTask::open, request, MEMORY_BYTES));
    assertThat(response.getHist().getNdv()).isEqualTo(5);
    assertThat(response.getHist().getBucketsList())
        .containsExactly(
            bucket(1, 4, 7, 2).setNdv(4).build(), bucket(5, 5, 8, 1).setNdv(1).build());
    assertThat(response.getCms().getTopNList())
        .containsExactly(
            CMSketchTopN.newBuilder().setData(bytes("03" + id(2))).setCount(3).build());
    assertThat(response.getCms().getRowsList())
        .map(row -> row.getCountersList().stream().mapToInt(Integer::intValue).sum())
        .containsExactly(5, 5);
    assertThat(response.getCollector().getFmSketch().getHashsetCount()).isEqualTo(5);
  }

  @Test
  void badRequestsAreRefusedWithTheirCause() {
    var outside = AnalyzeColumnGroup.newBuilder().addColumnOffsets(1);
    assertRefused(sampling(handles().addColumnGroups(outside)), "offset outside the 1 columns");
    assertRefused(
        AnalyzeReq.newBuilder().setIdxReq(index().setCmsketchWidth(Integer.MAX_VALUE)).build(),
        "cmsketch_width");
    assertRefused(
        AnalyzeReq.newBuilder().setIdxReq(index().setBucketSize(0)).build(), "bucket_size");
    assertRefused(AnalyzeReq.newBuilder().setTp(AnalyzeType.TypeMixed).build(), "not supported");
  }

  private void assertRefused(AnalyzeReq request, String cause) {
    assertThatThrownBy(() -> pairs.run(AnalyzeTask::open, request.toByteString(), MEMORY_BYTES))
        .isInstanceOf(RequestException.class)
        .hasMessageContaining(cause);
  }

  private static long handle(RowSample row) {
    var column = new Column(EvalType.INT);
    column.ensureCapacity(1);
    new DatumReader(row.getRow(0).toByteArray())
        .read(SqlType.of(TypeCode.LONG), ZoneOffset.UTC, column, 0);
    return column.getLong(0);
  }

  private void putRows(int count) {
    for (int handle = 1; handle <= count; handle++) {
      pairs.put(RECORD + id(handle), "00");
    }
  }

  private RowSampleCollector sample(AnalyzeColumnsReq.Builder columns)
      throws InvalidProtocolBufferException {
    var response = pairs.run(AnalyzeTask::open, sampling(columns).toByteString(), MEMORY_BYTES);
    return AnalyzeColumnsResp.parseFrom(response).getRowCollector();
  }

  private static AnalyzeReq sampling(AnalyzeColumnsReq.Builder columns) {
    return AnalyzeReq.newBuilder().setTp(AnalyzeType.TypeFullSampling).setColReq(columns).build();
  }

  private static AnalyzeColumnsReq.Builder handles() {
    return AnalyzeColumnsReq.newBuilder()
        .addColumnsInfo(column(1, TypeCode.LONG).setPkHandle(true))
        .setSketchSize(10_000);
  }

  private static AnalyzeIndexReq.Builder index() {
    return AnalyzeIndexReq.newBuilder()
        .setVersion(2)
        .setNumColumns(1)
        .setBucketSize(2)
        .setTopNSize(1)
        .setSketchSize(100)
        .setCmsketchDepth(2)
        .setCmsketchWidth(16);
  }

  private static Bucket.Builder bucket(long lower, long upper, long count, long repeats) {
    return Bucket.newBuilder()
        .setLowerBound(bytes("03" + id(lower)))
        .setUpperBound(bytes("03" + id(upper)))
        .setCount(count)
        .setRepeats(repeats);
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFrom(hex(text));
  }
}
