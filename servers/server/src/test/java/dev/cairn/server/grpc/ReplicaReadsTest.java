package dev.cairn.server.grpc;

import static dev.cairn.server.grpc.TxnRequestSender.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.ReadFrom;
import dev.cairn.engine.replicated.ReadIntent;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.mvcc.record.StoredKeys;
import java.util.Arrays;
import java.util.List;
import kvproto.kvrpcpb.BatchGetRequest;
import kvproto.kvrpcpb.BatchGetResponse;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.IsolationLevel;
import kvproto.kvrpcpb.LockInfo;
import kvproto.kvrpcpb.StoreSafeTSRequest;
import kvproto.tikvpb.TikvGrpc;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests replica reads, stale reads, and multi-key reads of the latest versions.
final class ReplicaReadsTest {
  private static final Context NEAR = GrpcTestServer.contextBuilder().setReplicaRead(true).build();
  private static final Context STALE = GrpcTestServer.contextBuilder().setStaleRead(true).build();
  private static final long NEWEST = -1;

  private final GrpcTestServer store = new GrpcTestServer();
  private final TikvGrpc.TikvBlockingStub calls = store.client();
  private final TxnRequestSender client = new TxnRequestSender(calls, GrpcTestServer.context());
  private final TxnRequestSender near = new TxnRequestSender(calls, NEAR);
  private final TxnRequestSender stale = new TxnRequestSender(calls, STALE);

  @AfterEach
  void close() {
    assertThat(store.unexpected).isEmpty();
    store.awaitMemoryReleased();
    store.close();
  }

  private BatchGetResponse batchGet(Context context, long timestamp, String... keys) {
    return calls.kvBatchGet(
        BatchGetRequest.newBuilder()
            .setContext(context)
            .setVersion(timestamp)
            .addAllKeys(Arrays.stream(keys).map(TxnRequestSender::bytes).toList())
            .build());
  }

  private static Key stored(String key) {
    return StoredKeys.of(Key.of(key).bytes());
  }

  private static KeyRange only(String key) {
    return new KeyRange(stored(key), stored(key).next());
  }

  private void assertIntent(long timestamp, KeyRange... ranges) {
    assertThat(store.kv.lastContext().from())
        .isEqualTo(new ReadFrom.AnyReplica(new ReadIntent(timestamp, List.of(ranges))));
  }

  @Test
  void aReplicaReadSendsItsRangesToTheLeader() {
    near.get("k", 7);
    assertIntent(7, only("k"));
    batchGet(NEAR, 8, "c", "k");
    assertIntent(8, only("c"), only("k"));
    near.texts(near.scan("c", 9).setEndKey(bytes("k")));
    assertIntent(9, new KeyRange(stored("c"), stored("k")));
    near.texts(near.scan("k", 9).setReverse(true));
    assertIntent(9, new KeyRange(Key.EMPTY, stored("k")));
    var careless = NEAR.toBuilder().setIsolationLevel(IsolationLevel.RC).build();
    new TxnRequestSender(calls, careless).get("k", 10);
    assertIntent(10);
  }

  @Test
  void aLockFoundByTheLeaderBecomesAKeyError() {
    var lock = LockInfo.newBuilder().setKey(bytes("k")).setLockVersion(5).build();
    store.kv.refuseWith(new RegionError.ReadHeld(ScriptedKv.REGION.id(), lock.toByteArray()));
    assertThat(near.get("k", 7).getError().getLocked()).isEqualTo(lock);
    assertThat(batchGet(NEAR, 7, "c", "k").getError().getLocked()).isEqualTo(lock);
    assertThat(calls.kvScan(near.scan("c", 7).build()).getError().getLocked()).isEqualTo(lock);
  }

  @Test
  void aStaleReadIgnoresLocks() {
    client.put(10, "v", "k");
    client.prewrite(20, "w", "k");
    assertThat(client.get("k", 30).getError().hasLocked()).isTrue();
    assertThat(stale.get("k", 30).getValue()).isEqualTo(bytes("v"));
    assertThat(store.kv.lastContext().from()).isEqualTo(new ReadFrom.Stale(30));
    assertThat(stale.texts(stale.scan("c", 30))).containsExactly("k=v");
    assertThat(batchGet(STALE, 30, "k").getPairsList())
        .map(TxnRequestSender::text)
        .containsExactly("k=v");
  }

  @Test
  void aStoreReportsItsSafeTs() {
    store.safeTimestamp = 25;
    assertThat(calls.getStoreSafeTS(StoreSafeTSRequest.getDefaultInstance()).getSafeTs())
        .isEqualTo(25);
  }

  @Test
  void aStaleReadAboveTheSafeTsIsARegionError() {
    store.kv.refuseWith(new RegionError.DataNotReady(2, 3, 25));
    var rejection = stale.get("k", 30).getRegionError().getDataIsNotReady();
    assertThat(rejection.getRegionId()).isEqualTo(2);
    assertThat(rejection.getPeerId()).isEqualTo(3);
    assertThat(rejection.getSafeTs()).isEqualTo(25);
  }

  @Test
  void theLeaderServesAStaleReadAboveTheSafeTsAsANormalRead() {
    client.put(10, "v", "k");
    client.prewrite(20, "w", "k");
    store.kv.setSafeTs(15);
    assertThat(stale.get("k", 15).getValue()).isEqualTo(bytes("v"));
    assertThat(stale.get("k", 16).getValue()).isEqualTo(bytes("v"));
    assertThat(stale.get("k", 30).getError().getLocked().getLockVersion()).isEqualTo(20);
    assertThat(batchGet(STALE, 16, "k").getPairsList())
        .map(TxnRequestSender::text)
        .containsExactly("k=v");
    assertThat(stale.texts(stale.scan("c", 16))).containsExactly("k=v");
  }

  /// A client that retried only the locked keys would mix two states.
  @Test
  void aMultiKeyReadOfTheLatestVersionsReturnsOneStateOrAnError() {
    client.put(10, "v", "c", "d");
    var context = GrpcTestServer.context();
    assertThat(batchGet(context, NEWEST, "c", "d").getPairsList())
        .map(TxnRequestSender::text)
        .containsExactly("c=v", "d=v");
    client.prewrite(20, "w", "k", "d");
    var response = batchGet(context, NEWEST, "c", "d");
    assertThat(response.getError().getLocked().getLockVersion()).isEqualTo(20);
    assertThat(response.getPairsList()).map(TxnRequestSender::text).containsExactly("d!");
    var scan = calls.kvScan(client.scan("c", NEWEST).build());
    assertThat(scan.getError().getLocked().getLockVersion()).isEqualTo(20);
    assertThat(scan.getPairsList()).map(TxnRequestSender::text).containsExactly("d!");
  }
}
