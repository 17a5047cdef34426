package dev.cairn.server.grpc;

import static dev.cairn.server.grpc.GrpcTestServer.context;
import static dev.cairn.server.grpc.TxnRequestSender.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.mvcc.record.StoredKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kvproto.cairnpb.FilteredPage;
import kvproto.cairnpb.FunctionCall;
import kvproto.cairnpb.FunctionResult;
import kvproto.cairnpb.ScanArgument;
import kvproto.cairnpb.UpdateArgument;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.DeleteRangeRequest;
import kvproto.kvrpcpb.KvPair;
import kvproto.kvrpcpb.RawBatchDeleteRequest;
import kvproto.kvrpcpb.RawBatchGetRequest;
import kvproto.kvrpcpb.RawBatchPutRequest;
import kvproto.kvrpcpb.RawBatchScanRequest;
import kvproto.kvrpcpb.RawCASRequest;
import kvproto.kvrpcpb.RawChecksumRequest;
import kvproto.kvrpcpb.RawCoprocessorRequest;
import kvproto.kvrpcpb.RawCoprocessorResponse;
import kvproto.kvrpcpb.RawDeleteRangeRequest;
import kvproto.kvrpcpb.RawDeleteRequest;
import kvproto.kvrpcpb.RawGetRequest;
import kvproto.kvrpcpb.RawGetResponse;
import kvproto.kvrpcpb.RawPutRequest;
import kvproto.kvrpcpb.RawScanRequest;
import kvproto.tikvpb.TikvGrpc;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// In API V1, functions and the raw requests of every client leave the data of transactions alone.
final class RawOnlyTest {
  private static final String LONG = "v".repeat(300);
  private static final ByteString COMMITTED = version("d", 10);
  private static final ByteString PREWRITTEN = version("f", 20);

  /// Raw keys: beside a long value, and in the place that a short value does not use.
  private static final List<ByteString> LOOK_ENCODED = List.of(version("d", 9), version("e", 10));

  @AutoClose("closeAndCheck")
  private final GrpcTestServer store = GrpcTestServer.withExtensions(RawFormat.V1);

  private final TikvGrpc.TikvBlockingStub client = store.client();
  private final TxnRequestSender txn = new TxnRequestSender(client, context());

  @BeforeEach
  void fill() {
    txn.put(10, LONG, "d");
    txn.put(10, "short", "e");
    txn.prewrite(20, LONG, "f");
    LOOK_ENCODED.forEach(key -> assertThat(put(key, "raw")).isEmpty());
  }

  private static ByteString version(String key, long timestamp) {
    return ByteString.copyFrom(
        StoredKeys.version(StoredKeys.of(bytes(key).toByteArray()), timestamp));
  }

  private String put(ByteString key, String value) {
    return client
        .rawPut(
            RawPutRequest.newBuilder()
                .setContext(context())
                .setKey(key)
                .setValue(bytes(value))
                .build())
        .getError();
  }

  private RawGetResponse get(ByteString key) {
    return client.rawGet(RawGetRequest.newBuilder().setContext(context()).setKey(key).build());
  }

  private static RawScanRequest.Builder scan(Context context) {
    return RawScanRequest.newBuilder().setContext(context).setStartKey(bytes("b")).setLimit(1_000);
  }

  private List<ByteString> keys(RawScanRequest.Builder scan) {
    return client.rawScan(scan.build()).getKvsList().stream().map(KvPair::getKey).toList();
  }

  /// Includes the keys of the transactions' values.
  private List<ByteString> storedKeys() {
    return keys(scan(context()).setCairnForReplication(true));
  }

  private static RawDeleteRangeRequest deletion(ByteString start, ByteString end) {
    return RawDeleteRangeRequest.newBuilder()
        .setContext(context())
        .setStartKey(start)
        .setEndKey(end)
        .build();
  }

  private void assertTransactionsAreIntact() {
    txn.commit(20, 21, "f");
    assertThat(txn.get("d", 30).getValue()).isEqualTo(bytes(LONG));
    assertThat(txn.get("f", 30).getValue()).isEqualTo(bytes(LONG));
  }

  @Test
  void readsSeeOnlyRawPairs() {
    assertThat(keys(scan(context()).setLimit(2))).isEqualTo(LOOK_ENCODED);
    assertThat(keys(scan(context()).setStartKey(COMMITTED))).isEqualTo(LOOK_ENCODED);
    assertThat(keys(scan(context()).setStartKey(bytes("x")).setReverse(true)))
        .isEqualTo(LOOK_ENCODED.reversed());
    assertThat(get(COMMITTED).getNotFound()).isTrue();
    assertThat(get(PREWRITTEN).getNotFound()).isTrue();
    assertThat(get(LOOK_ENCODED.getFirst()).getValue()).isEqualTo(bytes("raw"));

    var batch = RawBatchGetRequest.newBuilder().setContext(context()).addAllKeys(storedKeys());
    assertThat(client.rawBatchGet(batch.build()).getPairsList())
        .extracting(KvPair::getKey)
        .isEqualTo(LOOK_ENCODED);
    var scans = RawBatchScanRequest.newBuilder().setContext(context()).setEachLimit(9);
    scans.addRangesBuilder().setStartKey(bytes("b"));
    assertThat(client.rawBatchScan(scans.build()).getKvsCount()).isEqualTo(2);
    var checksum =
        RawChecksumRequest.newBuilder().setContext(context()).addAllRanges(scans.getRangesList());
    assertThat(client.rawChecksum(checksum.build()).getTotalKvs()).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"write", "lock"})
  void locksAndWriteRecordsAreOutOfReach(String family) {
    var record =
        family.equals("lock")
            ? ByteString.copyFrom(StoredKeys.of(new byte[] {'f'}).bytes())
            : version("d", 11);
    var put = RawPutRequest.newBuilder().setContext(context()).setCf(family).setValue(bytes("?"));
    assertThat(client.rawPut(put.setKey(bytes("e")).build())).hasToString("");
    assertThat(client.rawPut(put.setKey(record).build()).getError()).contains("reserved");
    var swap = RawCASRequest.newBuilder().setContext(context()).setCf(family).setKey(record);
    assertThat(client.rawCompareAndSwap(swap.build()).getError()).contains("reserved");

    assertThat(keys(scan(context()).setCf(family))).containsExactly(bytes("e"));
    var get = RawGetRequest.newBuilder().setContext(context()).setCf(family).setKey(record);
    assertThat(client.rawGet(get.build()).getNotFound()).isTrue();
    var gets = RawBatchGetRequest.newBuilder().setContext(context()).setCf(family).addKeys(record);
    assertThat(client.rawBatchGet(gets.build()).getPairsList()).isEmpty();

    var one = RawDeleteRequest.newBuilder().setContext(context()).setCf(family).setKey(record);
    assertThat(client.rawDelete(one.build())).hasToString("");
    var all = deletion(bytes("b"), ByteString.EMPTY).toBuilder().setCf(family);
    assertThat(client.rawDeleteRange(all.build())).hasToString("");
    assertThat(keys(scan(context()).setCf(family))).isEmpty();
    assertTransactionsAreIntact();
  }

  @Test
  void aTransactionalRangeDeletionLeavesTheRawPairs() {
    txn.put(30, LONG, "g", "h");
    var all = DeleteRangeRequest.newBuilder().setContext(context()).setStartKey(bytes("c"));

    assertThat(client.kvDeleteRange(all.build())).hasToString("");

    assertThat(storedKeys()).isEqualTo(LOOK_ENCODED);
    assertThat(txn.get("d", 40).getNotFound()).isTrue();
  }

  @Test
  void aTransactionalRangeDeletionOfManyLongValuesTakesSeveralWrites() {
    var keys = IntStream.range(0, 40).mapToObj(index -> "g" + index).toArray(String[]::new);
    txn.put(30, LONG, keys);
    txn.put(34, LONG, keys);
    var between = ByteString.copyFromUtf8("g15 raw");
    assertThat(put(between, "raw")).isEmpty();
    store.kv.entryBytesMax = 1000;
    var all = DeleteRangeRequest.newBuilder().setContext(context()).setStartKey(bytes("g"));

    assertThat(client.kvDeleteRange(all.build())).hasToString("");

    assertThat(storedKeys()).filteredOn(key -> key.byteAt(0) == 'g').containsExactly(between);
    assertThat(keys).allMatch(key -> txn.get(key, 40).getNotFound());
  }

  @Test
  void noRawPairGetsBetweenTheVersionsOfAKey() {
    var put = RawPutRequest.newBuilder().setContext(context()).setCf("write");
    assertThat(client.rawPut(put.setKey(version("d", 15).concat(bytes("x"))).build()).getError())
        .contains("reserved");
  }

  @Test
  void onlyAClientThatCanResumeGetsAPartOfARange() {
    txn.put(40, LONG, IntStream.range(0, 4_200).mapToObj(i -> "m" + i).toArray(String[]::new));
    assertThat(put(bytes("n"), "raw")).isEmpty();
    var resuming = GrpcTestServer.contextBuilder().setCairnRawOnly(true).build();
    assertThat(client.rawScan(scan(resuming).build()).getCairnResumeAfter()).isNotEmpty();

    assertThat(keys(scan(context()))).endsWith(bytes("n"));
    assertThat(client.rawDeleteRange(deletion(bytes("b"), ByteString.EMPTY))).hasToString("");
    assertThat(keys(scan(context()))).isEmpty();
    assertThat(txn.get("m4199", 50).getValue()).isEqualTo(bytes(LONG));
  }

  @Test
  void deletesRemoveOnlyRawPairs() {
    var one = RawDeleteRequest.newBuilder().setContext(context()).setKey(COMMITTED);
    assertThat(client.rawDelete(one.build())).hasToString("");
    var all = RawBatchDeleteRequest.newBuilder().setContext(context()).addAllKeys(storedKeys());
    assertThat(client.rawBatchDelete(all.build())).hasToString("");

    assertThat(storedKeys()).containsExactly(COMMITTED, PREWRITTEN);
  }

  @Test
  void writesThatWouldChangeAValueAreRejected() {
    assertThat(put(COMMITTED, "x")).contains("value of a transaction");
    assertThat(put(COMMITTED, LONG)).isEmpty();
    var batch = RawBatchPutRequest.newBuilder().setContext(context());
    batch.addPairsBuilder().setKey(bytes("c"));
    batch.addPairsBuilder().setKey(PREWRITTEN);
    assertThat(client.rawBatchPut(batch.build()).getError()).contains("value of a transaction");
    var swap = RawCASRequest.newBuilder().setContext(context()).setPreviousValue(bytes("raw"));
    assertThat(client.rawCompareAndSwap(swap.setKey(COMMITTED).build()).getError())
        .contains("value of a transaction");
    assertThat(client.rawCompareAndSwap(swap.setKey(LOOK_ENCODED.getFirst()).build()).getSucceed())
        .isTrue();

    assertThat(keys(scan(context()))).isEqualTo(LOOK_ENCODED);
    assertTransactionsAreIntact();
  }

  @Test
  void aRangeDeletionRemovesExactlyTheRawPairsBetweenAnyBounds() {
    var raw = new ArrayList<>(LOOK_ENCODED);
    raw.addAll(List.of(bytes("c"), bytes("d".repeat(2_000)), version("f", 21), bytes("g")));
    var order = ByteString.unsignedLexicographicalComparator();
    var bounds =
        Stream.concat(raw.stream(), Stream.of(COMMITTED, PREWRITTEN)).sorted(order).toList();
    var refill = RawBatchPutRequest.newBuilder().setContext(context());
    raw.forEach(key -> refill.addPairsBuilder().setKey(key));
    for (int from = 0; from < bounds.size(); from++) {
      for (int to = from; to <= bounds.size(); to++) {
        client.rawBatchPut(refill.build());
        var end = to < bounds.size() ? bounds.get(to) : ByteString.EMPTY;
        assertThat(client.rawDeleteRange(deletion(bounds.get(from), end))).hasToString("");

        var expected = new ArrayList<>(bounds);
        expected.subList(from, to).removeAll(raw);
        assertThat(storedKeys()).as("%d to %d", from, to).isEqualTo(expected);
      }
    }
  }

  @Test
  void aRangeDeletionSparesAPrewriteThatIsNotAppliedYet()
      throws ExecutionException, InterruptedException {
    var async = TikvGrpc.newFutureStub(store.channel);
    store.kv.holdWrites(true);
    var prewrite = async.kvPrewrite(txn.prewriteRequest(40, LONG, "m").build());
    await().until(() -> store.kv.heldCount() == 1);
    var deleted = async.rawDeleteRange(deletion(bytes("l"), bytes("n")));
    // The requests of one connection arrive in order.
    assertThat(get(bytes("m")).getNotFound()).isTrue();
    await().until(() -> !store.kv.releaseOne() && deleted.isDone());

    assertThat(deleted.get()).hasToString("");
    assertThat(prewrite.get().getErrorsList()).isEmpty();
    assertThat(storedKeys()).contains(version("m", 40));
  }

  @Test
  void aRangeDeletionHoldsOnlyInTheTermAndRegionOfItsRead() {
    assertThat(
            client
                .rawDeleteRange(deletion(bytes("c"), bytes("z")))
                .getRegionError()
                .hasKeyNotInRegion())
        .isTrue();
    assertThat(client.rawDeleteRange(deletion(bytes("c"), bytes("y")))).hasToString("");
    assertThat(store.kv.lastContext().readTerm()).isPositive();
  }

  @Test
  void ordinaryKeysNeedNoFurtherRead() {
    store.kv.cursors.set(0);
    assertThat(put(bytes("ordinary-17-bytes"), "1")).isEmpty();
    assertThat(store.kv.lastContext().readTerm()).isZero();
    assertThat(keys(scan(context()).setStartKey(bytes("o")))).hasSize(1);
    assertThat(store.kv.cursors).hasValue(1);
  }

  private RawCoprocessorResponse call(String function, ByteString key, Message argument) {
    var call =
        RawCoprocessorRequest.newBuilder()
            .setContext(context())
            .setCoprName(function)
            .setData(
                FunctionCall.newBuilder()
                    .setArgument(argument.toByteString())
                    .build()
                    .toByteString());
    call.addRangesBuilder().setStartKey(key).setEndKey(bytes("x"));
    return client.rawCoprocessor(call.build());
  }

  @Test
  void functionsSeeAndChangeOnlyRawPairs() throws Exception {
    var scanned = call("scan", bytes("b"), ScanArgument.newBuilder().setLimit(9).build());
    var page = FilteredPage.parseFrom(FunctionResult.parseFrom(scanned.getData()).getValue());
    assertThat(page.getPairsList()).extracting(pair -> pair.getKey()).isEqualTo(LOOK_ENCODED);

    var suffix = UpdateArgument.newBuilder().setOperand(bytes("+")).build();
    assertThat(call("append", COMMITTED, suffix).getError()).contains("value of a transaction");
    assertThat(call("append", LOOK_ENCODED.getFirst(), suffix).getError()).isEmpty();
    assertThat(get(LOOK_ENCODED.getFirst()).getValue()).isEqualTo(bytes("raw+"));
    assertTransactionsAreIntact();
  }
}
