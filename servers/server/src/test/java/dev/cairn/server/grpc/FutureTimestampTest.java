package dev.cairn.server.grpc;

import static dev.cairn.server.grpc.GrpcTestServer.bytes;
import static dev.cairn.server.grpc.GrpcTestServer.context;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.tso.Timestamps;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;
import kvproto.kvrpcpb.BatchGetRequest;
import kvproto.kvrpcpb.CheckSecondaryLocksRequest;
import kvproto.kvrpcpb.CheckTxnStatusRequest;
import kvproto.kvrpcpb.CleanupRequest;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.PessimisticLockRequest;
import kvproto.kvrpcpb.ScanLockRequest;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A timestamp ahead of PD must not reach max_ts: one-phase commits would follow it into the
/// future.
final class FutureTimestampTest {
  private static final long NOW = Timestamps.ofMillis(1_800_000_000_000L);
  private static final long FUTURE = NOW + Timestamps.ofMillis(3_600_000);

  @AutoClose("closeAndCheck")
  private final GrpcTestServer store = new GrpcTestServer();

  private final TxnRequestSender txn = new TxnRequestSender(store.client(), context());

  @BeforeEach
  void setPdTime() {
    store.timestamp = NOW;
  }

  private void assertNextWriteIsVisible() {
    assertThat(txn.commitInOnePhase(NOW + 1, "new", "c").getOnePcCommitTs()).isPositive();
    assertThat(txn.get("c", NOW + 10).getValue().toStringUtf8()).isEqualTo("new");
  }

  private void assertRefused(KeyError error) {
    assertNextWriteIsVisible();
    assertThat(error.getAbort()).contains("ahead of PD", Long.toString(NOW));
    store.awaitMemoryReleased();
  }

  @Test
  void aGetIsRefused() {
    assertRefused(txn.get("d", FUTURE).getError());
  }

  @Test
  void aGetJustBelowTheMaximumIsRefused() {
    assertRefused(txn.get("d", -2).getError());
  }

  @Test
  void aScanIsRefused() {
    assertRefused(store.client().kvScan(txn.scan("d", FUTURE).build()).getPairs(0).getError());
  }

  @Test
  void aPrewriteIsRefused() {
    assertRefused(txn.commitInOnePhase(FUTURE, "1", "d").getErrors(0));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 20})
  void aBatchGetIsRefused(int keys) {
    var request =
        BatchGetRequest.newBuilder()
            .setContext(context())
            .addAllKeys(Collections.nCopies(keys, bytes("d")))
            .setVersion(FUTURE);
    assertRefused(store.client().kvBatchGet(request.build()).getPairs(0).getError());
  }

  @Test
  void aLockScanIsRefused() {
    var request = ScanLockRequest.newBuilder().setContext(context()).setMaxVersion(FUTURE);
    assertRefused(store.client().kvScanLock(request.build()).getError());
  }

  @Test
  void aCleanupIsRefused() {
    var request =
        CleanupRequest.newBuilder()
            .setContext(context())
            .setKey(bytes("d"))
            .setStartVersion(FUTURE);
    assertRefused(store.client().kvCleanup(request.build()).getError());
  }

  @Test
  void aStatusCheckIsRefused() {
    var request =
        CheckTxnStatusRequest.newBuilder()
            .setContext(context())
            .setPrimaryKey(bytes("d"))
            .setLockTs(NOW)
            .setCallerStartTs(FUTURE);
    assertRefused(store.client().kvCheckTxnStatus(request.build()).getError());
  }

  @Test
  void aSecondaryCheckIsRefused() {
    var request =
        CheckSecondaryLocksRequest.newBuilder()
            .setContext(context())
            .addKeys(bytes("d"))
            .setStartVersion(FUTURE);
    assertRefused(store.client().kvCheckSecondaryLocks(request.build()).getError());
  }

  @Test
  void aPessimisticLockIsRefused() {
    var request =
        PessimisticLockRequest.newBuilder()
            .setContext(context())
            .addMutations(Mutation.newBuilder().setKey(bytes("d")))
            .setPrimaryLock(bytes("d"))
            .setStartVersion(NOW)
            .setForUpdateTs(FUTURE)
            .setReturnValues(true);
    assertRefused(store.client().kvPessimisticLock(request.build()).getErrors(0));
  }

  @Test
  void aStaleReadThatFallsBackToTheLeaderIsRefused() {
    store.kv.setSafeTs(NOW);
    var stale =
        new TxnRequestSender(
            store.client(), GrpcTestServer.contextBuilder().setStaleRead(true).build());
    assertRefused(stale.get("d", FUTURE).getError());
  }

  @Test
  void aFutureCurrentTsExpiresTheLockAndNothingElse() {
    txn.prewrite(NOW, "1", "d");
    var request =
        CheckTxnStatusRequest.newBuilder()
            .setContext(context())
            .setPrimaryKey(bytes("d"))
            .setLockTs(NOW)
            .setCurrentTs(FUTURE);
    assertThat(store.client().kvCheckTxnStatus(request.build()).getAction())
        .isEqualTo(kvproto.kvrpcpb.Action.TTLExpireRollback);
    assertNextWriteIsVisible();
  }

  @Test
  void aJavaReaderOfTheLatestVersionDoesNotPushACommitIntoTheFuture() {
    var _ =
        store
            .client()
            .kvPrewrite(txn.prewriteRequest(NOW, "1", "d").setMinCommitTs(NOW + 1).build());
    var request =
        CheckTxnStatusRequest.newBuilder()
            .setContext(context())
            .setPrimaryKey(bytes("d"))
            .setLockTs(NOW)
            .setCurrentTs(NOW)
            .setCallerStartTs(Long.MAX_VALUE);
    var _ = store.client().kvCheckTxnStatus(request.build());
    assertThat(txn.commit(NOW, NOW + 2, "d").hasError()).isFalse();
  }

  @Test
  void readsOfTheLatestVersionAreServed() {
    assertThat(txn.get("d", Timestamps.MAX).getNotFound()).isTrue();
    assertThat(txn.get("d", Long.MAX_VALUE).getNotFound()).isTrue();
    assertNextWriteIsVisible();
  }

  @Test
  void aJumpOfPdTimeIsFollowedAtOnce() {
    assertNextWriteIsVisible();
    store.timestamp = FUTURE;
    assertThat(txn.get("c", FUTURE).getValue().toStringUtf8()).isEqualTo("new");
  }

  @Test
  void aOnePhaseCommitWithAFutureMinCommitTsIsRefused() {
    var request = txn.prewriteRequest(NOW, "1", "d").setTryOnePc(true).setMinCommitTs(FUTURE);
    assertRefused(store.client().kvPrewrite(request.build()).getErrors(0));
  }

  /// As after a change of PD's leader, whose time starts some seconds ahead.
  @Test
  void withoutPdASmallJumpIsServedAndDisablesOnePhaseCommits() {
    assertNextWriteIsVisible();
    store.pdReachable = new CompletableFuture<>();
    long jumped = NOW + Timestamps.ofMillis(9_000);
    assertThat(txn.get("c", jumped).getValue().toStringUtf8()).isEqualTo("new");
    var onePhase = txn.prewriteRequest(NOW + 20, "1", "d").setTryOnePc(true).setMaxCommitTs(FUTURE);
    assertThat(store.client().kvPrewrite(onePhase.build()).getOnePcCommitTs()).isZero();
    assertThat(txn.commit(NOW + 20, NOW + 21, "d").hasError()).isFalse();
    assertThat(txn.get("d", NOW + 22).getValue().toStringUtf8()).isEqualTo("1");

    store.timestamp = jumped + 1;
    store.pdReachable.complete(null);
    assertThat(txn.commitInOnePhase(jumped, "1", "e").getOnePcCommitTs()).isGreaterThan(jumped);
  }

  @Test
  void withoutPdALargeJumpGetsARetryableError() {
    assertNextWriteIsVisible();
    store.pdReachable = new CompletableFuture<>();
    assertThat(txn.get("c", FUTURE).getRegionError().hasReadIndexNotReady()).isTrue();
    assertThat(store.memoryLocks.maxTs()).isLessThan(FUTURE);
    store.awaitMemoryReleased();
  }
}
