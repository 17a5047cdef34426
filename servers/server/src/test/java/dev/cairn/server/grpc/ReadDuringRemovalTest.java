package dev.cairn.server.grpc;

import static dev.cairn.server.grpc.GrpcTestServer.bytes;
import static dev.cairn.server.grpc.GrpcTestServer.context;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import kvproto.errorpb.Error;
import kvproto.kvrpcpb.BatchGetRequest;
import kvproto.kvrpcpb.BufferBatchGetRequest;
import kvproto.kvrpcpb.KeyRange;
import kvproto.kvrpcpb.MvccGetByKeyRequest;
import kvproto.kvrpcpb.MvccGetByStartTsRequest;
import kvproto.kvrpcpb.RawBatchGetRequest;
import kvproto.kvrpcpb.RawBatchScanRequest;
import kvproto.kvrpcpb.RawChecksumRequest;
import kvproto.kvrpcpb.RawPutRequest;
import kvproto.kvrpcpb.RawScanRequest;
import kvproto.kvrpcpb.ScanRequest;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Removing a replica deletes its files under open snapshots. A read that overlaps the removal must
/// return a Region error instead of the pairs that were left.
final class ReadDuringRemovalTest {
  private static final KeyRange RANGE =
      KeyRange.newBuilder().setStartKey(bytes("c")).setEndKey(bytes("x")).build();

  @AutoClose("closeAndCheck")
  private final GrpcTestServer store = new GrpcTestServer();

  private final TxnRequestSender txn = new TxnRequestSender(store.client(), context());

  @BeforeEach
  void fill() {
    var _ =
        store
            .client()
            .rawPut(
                RawPutRequest.newBuilder()
                    .setContext(context())
                    .setKey(bytes("c"))
                    .setValue(bytes("1"))
                    .build());
    txn.put(10, "1", "d");
    txn.prewrite(30, "1", "e");
    store.kv.removeDuringNextRead();
  }

  private static void assertRemoved(Error error) {
    assertThat(error.hasRegionNotFound()).isTrue();
  }

  @Test
  void rawBatchGetIsRefused() {
    var request = RawBatchGetRequest.newBuilder().setContext(context()).addKeys(bytes("c"));
    assertRemoved(store.client().rawBatchGet(request.build()).getRegionError());
  }

  @Test
  void rawScanIsRefused() {
    var request =
        RawScanRequest.newBuilder().setContext(context()).setStartKey(bytes("c")).setLimit(9);
    assertRemoved(store.client().rawScan(request.build()).getRegionError());
  }

  @Test
  void rawBatchScanIsRefused() {
    var request =
        RawBatchScanRequest.newBuilder().setContext(context()).addRanges(RANGE).setEachLimit(9);
    assertRemoved(store.client().rawBatchScan(request.build()).getRegionError());
  }

  @Test
  void rawChecksumIsRefused() {
    var request = RawChecksumRequest.newBuilder().setContext(context()).addRanges(RANGE);
    assertRemoved(store.client().rawChecksum(request.build()).getRegionError());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 20})
  void kvBatchGetIsRefused(int keys) {
    var request =
        BatchGetRequest.newBuilder()
            .setContext(context())
            .addAllKeys(Collections.nCopies(keys, bytes("d")))
            .setVersion(20);
    assertRemoved(store.client().kvBatchGet(request.build()).getRegionError());
  }

  @Test
  void kvScanIsRefused() {
    var request =
        ScanRequest.newBuilder()
            .setContext(context())
            .setStartKey(bytes("d"))
            .setVersion(20)
            .setLimit(9);
    assertRemoved(store.client().kvScan(request.build()).getRegionError());
  }

  @Test
  void kvBufferBatchGetIsRefused() {
    var request =
        BufferBatchGetRequest.newBuilder().setContext(context()).addKeys(bytes("e")).setVersion(30);
    assertRemoved(store.client().kvBufferBatchGet(request.build()).getRegionError());
  }

  @Test
  void mvccGetByKeyIsRefused() {
    var request = MvccGetByKeyRequest.newBuilder().setContext(context()).setKey(bytes("d"));
    assertRemoved(store.client().mvccGetByKey(request.build()).getRegionError());
  }

  @Test
  void mvccGetByStartTsIsRefused() {
    var request = MvccGetByStartTsRequest.newBuilder().setContext(context()).setStartTs(10);
    assertRemoved(store.client().mvccGetByStartTs(request.build()).getRegionError());
  }
}
