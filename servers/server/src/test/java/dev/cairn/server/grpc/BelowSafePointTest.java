package dev.cairn.server.grpc;

import static dev.cairn.server.grpc.GrpcTestServer.bytes;
import static dev.cairn.server.grpc.GrpcTestServer.context;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.engine.replicated.GcSafePoints;
import java.util.Collections;
import java.util.Map;
import kvproto.kvrpcpb.BatchGetRequest;
import kvproto.kvrpcpb.FlashbackToVersionRequest;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.Op;
import kvproto.kvrpcpb.PessimisticLockRequest;
import kvproto.kvrpcpb.PrepareFlashbackToVersionRequest;
import kvproto.kvrpcpb.ScanRequest;
import kvproto.kvrpcpb.TxnHeartBeatRequest;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class BelowSafePointTest {
  @AutoClose private final GrpcTestServer store = new GrpcTestServer();
  private final TxnRequestSender txn = new TxnRequestSender(store.client(), context());

  @BeforeEach
  void runGc() {
    txn.put(10, "1", "d");
    store.kv.safePoints = GcSafePoints.of(50);
  }

  private void assertRefused(String error) {
    assertThat(error).contains("safe point 50", "gc-life-time");
    assertThat(txn.get("d", 50).getValue()).isEqualTo(bytes("1"));
    assertThat(txn.get("d", 99).getValue()).isEqualTo(bytes("1"));
  }

  @Test
  void aGetIsRefused() {
    assertRefused(txn.get("d", 49).getError().getAbort());
  }

  @Test
  void aPrewriteIsRefused() {
    assertRefused(txn.prewrite(49, "2", "d").getErrors(0).getAbort());
  }

  @Test
  void aHeartbeatOfAPessimisticLockIsRefused() {
    var lock = PessimisticLockRequest.newBuilder().setContext(context()).setPrimaryLock(bytes("e"));
    lock.addMutationsBuilder().setOp(Op.PessimisticLock).setKey(bytes("e"));
    store.kv.safePoints = GcSafePoints.of(20);
    store.client().kvPessimisticLock(lock.setStartVersion(30).setForUpdateTs(30).build());
    store.kv.safePoints = GcSafePoints.of(50);
    var beat = TxnHeartBeatRequest.newBuilder().setContext(context()).setPrimaryLock(bytes("e"));
    beat.setStartVersion(30).setAdviseLockTtl(9_000);
    assertRefused(store.client().kvTxnHeartBeat(beat.build()).getError().getAbort());
  }

  @Test
  void aCommitWithoutARecordIsNotCalledRolledBack() {
    assertRefused(txn.commit(5, 6, "d").getError().getAbort());
  }

  @Test
  void aRetryOfACommittedTransactionSucceeds() {
    assertThat(txn.commitInOnePhase(10, "1", "d").getOnePcCommitTs()).isEqualTo(11);
  }

  @Test
  void aKeyspaceKeepsItsOwnHistory() {
    store.kv.safePoints = new GcSafePoints(50, Map.of(1, 20L));
    assertThat(txn.get("x\0\0\1k", 30).getNotFound()).isTrue();
    assertRefused(txn.get("x\0\0\2k", 30).getError().getAbort());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 20})
  void aBatchGetIsRefused(int keys) {
    var request =
        BatchGetRequest.newBuilder()
            .setContext(context())
            .addAllKeys(Collections.nCopies(keys, bytes("d")))
            .setVersion(49);
    assertRefused(store.client().kvBatchGet(request.build()).getPairs(0).getError().getAbort());
  }

  @Test
  void aScanIsRefused() {
    var request =
        ScanRequest.newBuilder()
            .setContext(context())
            .setStartKey(bytes("d"))
            .setLimit(9)
            .setVersion(49);
    assertRefused(store.client().kvScan(request.build()).getPairs(0).getError().getAbort());
  }

  @Test
  void aPessimisticLockIsRefused() {
    var request =
        PessimisticLockRequest.newBuilder()
            .setContext(context())
            .addMutations(Mutation.newBuilder().setKey(bytes("d")))
            .setPrimaryLock(bytes("d"))
            .setStartVersion(49)
            .setForUpdateTs(49);
    assertRefused(store.client().kvPessimisticLock(request.build()).getErrors(0).getAbort());
  }

  @Test
  void preparingAFlashbackIsRefused() {
    var request =
        PrepareFlashbackToVersionRequest.newBuilder()
            .setContext(context())
            .setVersion(5)
            .setStartTs(60);
    assertRefused(store.client().kvPrepareFlashbackToVersion(request.build()).getError());
  }

  @Test
  void aFlashbackIsRefused() {
    var request =
        FlashbackToVersionRequest.newBuilder()
            .setContext(context())
            .setVersion(5)
            .setStartTs(60)
            .setCommitTs(61);
    assertRefused(store.client().kvFlashbackToVersion(request.build()).getError());
  }
}
