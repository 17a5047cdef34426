package dev.cairn.server.grpc;

import static dev.cairn.server.grpc.GrpcTestServer.bytes;
import static dev.cairn.server.grpc.GrpcTestServer.context;
import static dev.cairn.server.grpc.GrpcTestServer.contextBuilder;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.cairn.base.bytes.Crc64;
import dev.cairn.coprocessor.Coprocessor;
import dev.cairn.engine.replicated.GcSafePoints;
import dev.cairn.engine.replicated.RawFormat;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import kvproto.coprocessor.KeyRange;
import kvproto.coprocessor.Request;
import kvproto.coprocessor.Response;
import kvproto.coprocessor.VersionedKeyRange;
import kvproto.kvrpcpb.APIVersion;
import kvproto.kvrpcpb.IsolationLevel;
import kvproto.tikvpb.TikvGrpc;
import kvproto.tipb.ChecksumRequest;
import kvproto.tipb.ChecksumResponse;
import kvproto.tipb.ChecksumRewriteRule;
import kvproto.tipb.ColumnInfo;
import kvproto.tipb.DAGRequest;
import kvproto.tipb.EncodeType;
import kvproto.tipb.ExecType;
import kvproto.tipb.Executor;
import kvproto.tipb.Limit;
import kvproto.tipb.SelectResponse;
import kvproto.tipb.TableScan;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the store's part of Coprocessor requests: MVCC, the checks of a read, and the limits.
final class CoprocessorTest {
  /// The table's id and its handles are chosen so that their encoded forms are text.
  private static final String TABLE = "tAAAAAAAA_r";

  private static final String TABLE_END = "tAAAAAAAA_s";
  private static final String EMPTY_ROW = "\0";

  private GrpcTestServer store = GrpcTestServer.withExtensions(RawFormat.V1);
  private TxnRequestSender txn = new TxnRequestSender(store.client(), context());

  @AfterEach
  void close() {
    store.awaitMemoryReleased();
    assertThat(store.kv.openSnapshots).hasValue(0);
    store.close();
  }

  private static String row(int number) {
    return TABLE + "%08d".formatted(number);
  }

  private static String[] rows(int count) {
    return IntStream.range(0, count).mapToObj(CoprocessorTest::row).toArray(String[]::new);
  }

  private static DAGRequest.Builder plan(boolean descending) {
    var handle = ColumnInfo.newBuilder().setColumnId(1).setTp(8).setPkHandle(true);
    return DAGRequest.newBuilder()
        .setEncodeType(EncodeType.TypeChunk)
        .addOutputOffsets(0)
        .addExecutors(
            Executor.newBuilder()
                .setTp(ExecType.TypeTableScan)
                .setTblScan(TableScan.newBuilder().addColumns(handle).setDesc(descending)));
  }

  private static KeyRange range(String start, String end) {
    return KeyRange.newBuilder().setStart(bytes(start)).setEnd(bytes(end)).build();
  }

  private static Request.Builder query(long timestamp) {
    return query(timestamp, plan(false));
  }

  private static Request.Builder query(long timestamp, DAGRequest.Builder plan) {
    return Request.newBuilder()
        .setContext(context())
        .setTp(Coprocessor.DAG)
        .setStartTs(timestamp)
        .setData(plan.build().toByteString())
        .addRanges(range(TABLE, TABLE_END));
  }

  private Response send(Request.Builder request) {
    return store.client().coprocessor(request.build());
  }

  /// The row numbers in a response. A chunk is a header of two ints, then the handles.
  private static List<Integer> numbers(Response response) throws InvalidProtocolBufferException {
    assertThat(response.getOtherError()).isEmpty();
    assertThat(response.hasLocked() || response.hasRegionError()).as("%s", response).isFalse();
    var numbers = new ArrayList<Integer>();
    for (var chunk : SelectResponse.parseFrom(response.getData()).getChunksList()) {
      var data = chunk.getRowsData().asReadOnlyByteBuffer().order(ByteOrder.LITTLE_ENDIAN);
      for (data.getLong(); data.hasRemaining(); ) {
        var text = ByteBuffer.allocate(8).putLong(data.getLong() ^ Long.MIN_VALUE).array();
        numbers.add(Integer.parseInt(new String(text, StandardCharsets.US_ASCII)));
      }
    }
    return numbers;
  }

  @Test
  void aScanSeesTheVersionsAtItsTimestamp() throws Exception {
    txn.put(10, EMPTY_ROW, row(1), row(3));
    txn.put(20, EMPTY_ROW, row(2), row(3));
    assertThat(numbers(send(query(15)))).containsExactly(1, 3);
    var response = send(query(25, plan(true)));
    assertThat(numbers(response)).containsExactly(3, 2, 1);
    assertThat(response.getExecDetailsV2().getScanDetailV2().getProcessedVersions()).isEqualTo(3);
    assertThat(store.memoryLocks.maxTs()).isEqualTo(25);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void pagesCoverEveryRowOnce(boolean descending) throws Exception {
    txn.put(10, EMPTY_ROW, rows(3_000));
    txn.put(20, EMPTY_ROW, rows(3_000));
    var request = query(30, plan(descending)).setPagingSize(700);
    var found = new ArrayList<Integer>();
    int pages = 0;
    for (boolean more = true; more; pages++) {
      var page = send(request);
      found.addAll(numbers(page));
      more = page.hasRange();
      if (descending) {
        request.getRangesBuilder(0).setEnd(page.getRange().getStart());
      } else {
        request.getRangesBuilder(0).setStart(page.getRange().getEnd());
      }
    }
    assertThat(pages).isGreaterThan(1);
    assertThat(descending ? found.reversed() : found)
        .isEqualTo(IntStream.range(0, 3_000).boxed().toList());
  }

  @Test
  void aLockBlocksTheScanUntilTheClientKnowsItsFate() throws Exception {
    txn.put(10, EMPTY_ROW, row(1));
    txn.prewrite(20, EMPTY_ROW, row(2));
    assertThat(send(query(30)).getLocked().getKey()).isEqualTo(bytes(row(2)));
    assertThat(send(query(30, plan(true))).getLocked().getLockVersion()).isEqualTo(20);
    assertThat(numbers(send(query(15)))).containsExactly(1);
    assertThat(numbers(send(query(30).setContext(contextBuilder().addResolvedLocks(20)))))
        .containsExactly(1);
    assertThat(numbers(send(query(30).setContext(contextBuilder().addCommittedLocks(20)))))
        .containsExactly(1, 2);
  }

  @Test
  void aLockOutsideTheRangesOrBeyondTheLimitDoesNotBlock() throws Exception {
    txn.put(10, EMPTY_ROW, row(1), row(3));
    txn.prewrite(20, EMPTY_ROW, row(2));
    var around =
        query(30).clearRanges().addRanges(range(TABLE, row(2))).addRanges(range(row(3), TABLE_END));
    assertThat(numbers(send(around))).containsExactly(1, 3);
    var first =
        Executor.newBuilder().setTp(ExecType.TypeLimit).setLimit(Limit.newBuilder().setLimit(1));
    assertThat(numbers(send(query(30, plan(false).addExecutors(first))))).containsExactly(1);
  }

  @Test
  void aNewerVersionIsAWriteConflictForACheckedRead() {
    txn.put(20, EMPTY_ROW, row(1));
    var checked = contextBuilder().setIsolationLevel(IsolationLevel.RCCheckTS);
    assertThat(send(query(15).setContext(checked)).getOtherError()).startsWith("write conflict");
  }

  @Test
  void aTimestampBelowTheSafePointOrAheadOfPdIsRefused() {
    store.kv.safePoints = GcSafePoints.of(50);
    assertThat(send(query(49)).getOtherError()).contains("safe point 50");
    assertThat(send(query(1L << 62)).getOtherError()).contains("ahead of PD");
  }

  /// GC destroys the files of a dropped table also under open snapshots.
  @Test
  void aScanThatTheSafePointOvertakesIsRefused() {
    txn.put(10, EMPTY_ROW, row(1));
    store.kv.onCursor = () -> store.kv.safePoints = GcSafePoints.of(50);
    assertThat(send(query(20)).getOtherError()).contains("safe point 50");
  }

  @Test
  void aRangeOutsideTheRegionIsRefusedInTheWordsThatTidbRetries() {
    assertThat(send(query(5).addRanges(range("x", "z"))).getOtherError())
        .startsWith("Request range exceeds bound");
  }

  @Test
  void aReplicaRemovedDuringTheScanGivesARegionError() {
    txn.put(10, EMPTY_ROW, row(1));
    store.kv.removeDuringNextRead();
    assertThat(send(query(20)).getRegionError().hasRegionNotFound()).isTrue();
  }

  @Test
  void aMalformedRequestGetsAnErrorAndTheStoreKeepsServing() throws Exception {
    txn.put(10, EMPTY_ROW, row(1));
    assertThat(send(query(20).setData(ByteString.fromHex("ffff"))).getOtherError())
        .contains("malformed");
    assertThat(send(query(20).setTp(7)).getOtherError()).contains("request type 7");
    assertThat(send(query(20).clearRanges()).getOtherError()).contains("at least one range");
    assertThat(send(query(20).addRanges(range("w", "u"))).getOtherError()).contains("ends before");
    var versioned = query(20).addVersionedRanges(VersionedKeyRange.getDefaultInstance());
    assertThat(send(versioned).getOtherError()).contains("versioned_ranges");
    assertThat(numbers(send(query(20)))).containsExactly(1);
  }

  @Test
  void aResultBeyondTheMemoryLimitIsAFinalErrorUnlessItIsPaged() {
    txn.put(10, EMPTY_ROW, rows(3_000));
    var wide = plan(false);
    IntStream.range(0, 1_000).forEach(_ -> wide.addOutputOffsets(0));
    assertThat(send(query(20, wide)).getOtherError())
        .contains("more than " + GrpcTestServer.QUERY_BYTES_MAX + " bytes of memory");
    var page = send(query(20, wide).setPagingSize(50_000));
    assertThat(page.getOtherError()).isEmpty();
    assertThat(page.hasRange()).isTrue();
  }

  /// A request that opens a cursor for each of many ranges, which the test makes slow.
  private Request.Builder slowQuery() {
    txn.put(10, EMPTY_ROW, rows(20_000));
    store.kv.onCursor =
        () -> new CompletableFuture<>().completeOnTimeout(0, 1, TimeUnit.MILLISECONDS).join();
    var request = query(20).clearRanges();
    IntStream.range(0, 20_000).forEach(i -> request.addRanges(range(row(i), row(i) + "x")));
    return request;
  }

  @Test
  void aQueryStopsAtItsDeadline() {
    var request = slowQuery().setContext(contextBuilder().setMaxExecutionDurationMs(50));
    assertThat(send(request).getRegionError().getMessage()).isEqualTo("Deadline is exceeded");
  }

  @Test
  void longQueriesLetOtherReadsThroughAndStopWhenCancelled() {
    var request = slowQuery().build();
    var client = TikvGrpc.newFutureStub(store.channel);
    var queries = IntStream.range(0, 3).mapToObj(_ -> client.coprocessor(request)).toList();
    await().untilAtomic(store.kv.openSnapshots, open -> assertThat(open).isEqualTo(3));
    assertThat(txn.texts(txn.scan(row(0), 20).setLimit(1))).hasSize(1);
    assertThat(queries).noneMatch(query -> query.isDone());

    queries.forEach(query -> query.cancel(true));
    await().untilAtomic(store.kv.openSnapshots, open -> assertThat(open).isZero());
    assertThat(store.kv.cursors).hasValueLessThan(3 * 20_000);
  }

  @Test
  void aKeyspacePrefixIsHiddenFromThePlanAndRestoredInThePageRange() throws Exception {
    store.close();
    store = GrpcTestServer.withExtensions(RawFormat.V2);
    var context = contextBuilder().setApiVersion(APIVersion.V2).build();
    txn = new TxnRequestSender(store.client(), context);
    var keyspace = "x\0\0\1";
    txn.put(
        10,
        EMPTY_ROW,
        IntStream.range(0, 2_000).mapToObj(i -> keyspace + row(i)).toArray(String[]::new));
    txn.put(10, EMPTY_ROW, "x\0\0\2" + row(5_000));
    var request = query(20).setContext(context).setRanges(0, range(keyspace + TABLE, "x\0\0\2"));
    assertThat(numbers(send(request))).hasSize(2_000);
    assertThat(send(request.setPagingSize(10)).getRange().getEnd().toStringUtf8())
        .startsWith(keyspace + TABLE);
    var other = range("x\0\0\2" + TABLE, "x\0\0\3");
    assertThat(send(request.addRanges(other)).getOtherError()).contains("several keyspaces");
  }

  @Test
  void aChecksumCoversTheKeyspacePrefixWhichItsRuleCanReplace() throws Exception {
    store.close();
    store = GrpcTestServer.withExtensions(RawFormat.V2);
    var context = contextBuilder().setApiVersion(APIVersion.V2).build();
    txn = new TxnRequestSender(store.client(), context);
    txn.put(10, "value", "x\0\0\1old/key", "x\0\0\2new/key");
    var request = query(20).setContext(context).setTp(Coprocessor.CHECKSUM);
    var crc = new Crc64();
    crc.update(ByteString.copyFromUtf8("x\0\0\1old/keyvalue").toByteArray());

    request.clearData().setRanges(0, range("x\0\0\1", "x\0\0\2"));
    var original = ChecksumResponse.parseFrom(send(request).getData());
    assertThat(original.getChecksum()).isEqualTo(crc.value());

    var rule =
        ChecksumRewriteRule.newBuilder()
            .setOldPrefix(ByteString.copyFromUtf8("x\0\0\1old/"))
            .setNewPrefix(ByteString.copyFromUtf8("x\0\0\2new/"));
    request
        .setData(ChecksumRequest.newBuilder().setRule(rule).build().toByteString())
        .setRanges(0, range("x\0\0\2", "x\0\0\3"));
    assertThat(ChecksumResponse.parseFrom(send(request).getData())).isEqualTo(original);
  }
}
