package dev.cairn.server.grpc;

import static dev.cairn.server.grpc.GrpcTestServer.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.tso.Timestamps;
import dev.cairn.rpc.txn.RequestSources;
import java.util.function.Consumer;
import kvproto.kvrpcpb.Action;
import kvproto.kvrpcpb.BatchRollbackRequest;
import kvproto.kvrpcpb.BatchRollbackResponse;
import kvproto.kvrpcpb.CheckTxnStatusRequest;
import kvproto.kvrpcpb.CheckTxnStatusResponse;
import kvproto.kvrpcpb.CleanupRequest;
import kvproto.kvrpcpb.CleanupResponse;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.Op;
import kvproto.kvrpcpb.PessimisticLockRequest;
import kvproto.kvrpcpb.ResolveLockRequest;
import kvproto.kvrpcpb.TxnHeartBeatRequest;
import kvproto.tikvpb.TikvGrpc;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The requests of clients that know nothing of async commit, or that misjudge a transaction.
final class AbandonedTransactionsTest {
  private static final Context CONTEXT = GrpcTestServer.context();
  private static final long START = 10;
  private static final long EXPIRED = Timestamps.ofMillis(3_100);
  private static final long LONG_EXPIRED = Timestamps.ofMillis(5_000);

  private final GrpcTestServer store = new GrpcTestServer();
  private final TikvGrpc.TikvBlockingStub calls = store.client();
  private final TxnRequestSender client = new TxnRequestSender(calls, CONTEXT);

  @BeforeEach
  void letLocksExpire() {
    store.timestamp = LONG_EXPIRED;
  }

  @AfterEach
  void close() {
    assertThat(store.unexpected).isEmpty();
    store.awaitMemoryReleased();
    store.close();
  }

  /// Prewrites some keys of an async commit of `c`, `d` and `e`, and returns its commit ts.
  private long prewriteAsync(String... keys) {
    var request = client.prewriteRequest(START, "v", keys).setUseAsyncCommit(true);
    request.addSecondaries(bytes("d")).addSecondaries(bytes("e"));
    long commitTs = calls.kvPrewrite(request.build()).getMinCommitTs();
    assertThat(commitTs).isPositive();
    return commitTs;
  }

  private CleanupResponse cleanUp(String key) {
    var request = CleanupRequest.newBuilder().setContext(CONTEXT).setStartVersion(START);
    return calls.kvCleanup(request.setKey(bytes(key)).build());
  }

  private CheckTxnStatusResponse check(String key, Consumer<CheckTxnStatusRequest.Builder> change) {
    var request = CheckTxnStatusRequest.newBuilder().setContext(CONTEXT).setLockTs(START);
    change.accept(request.setPrimaryKey(bytes(key)).setCurrentTs(EXPIRED));
    return calls.kvCheckTxnStatus(request.build());
  }

  private BatchRollbackResponse rollBack(String key) {
    var request = BatchRollbackRequest.newBuilder().setContext(CONTEXT).setStartVersion(START);
    return calls.kvBatchRollback(request.addKeys(bytes(key)).build());
  }

  private void resolveRegion(long commitTs) {
    var request = ResolveLockRequest.newBuilder().setContext(CONTEXT).setStartVersion(START);
    assertThat(calls.kvResolveLock(request.setCommitVersion(commitTs).build()).toString())
        .doesNotContain("error");
  }

  private void assertPairs(String... pairs) {
    assertThat(client.texts(client.scan("c", LONG_EXPIRED + 10))).containsExactly(pairs);
  }

  @Test
  void aCleanupCommitsAnAsyncCommitWithAllItsLocks() {
    long commitTs = prewriteAsync("c", "d", "e");
    assertThat(cleanUp("c").getCommitVersion()).isEqualTo(commitTs);
    resolveRegion(commitTs);
    assertPairs("c=v", "d=v", "e=v");
  }

  @Test
  void aCleanupRollsBackAnAsyncCommitThatLacksALock() {
    prewriteAsync("c", "d");
    assertThat(cleanUp("c").toString()).doesNotContain("error", "commit_version");
    assertThat(client.prewrite(START, "v", "e").getErrorsList()).isNotEmpty();
    resolveRegion(0);
    assertPairs();
  }

  @Test
  void aCleanupWithoutACurrentTsLeavesARunningTransaction() {
    client.prewrite(START, "v", "c", "d");
    var beat = TxnHeartBeatRequest.newBuilder().setContext(CONTEXT).setStartVersion(START);
    calls.kvTxnHeartBeat(beat.setPrimaryLock(bytes("c")).setAdviseLockTtl(9_000).build());
    assertThat(cleanUp("c").getError().hasLocked()).isTrue();
    assertThat(cleanUp("d").getError().hasLocked()).isTrue();
    assertPairs("c!", "d!");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aStatusCheckCommitsAnExpiredAsyncCommit(boolean forceSyncCommit) {
    long commitTs = prewriteAsync("c", "d", "e");
    var status = check("c", request -> request.setForceSyncCommit(forceSyncCommit));
    assertThat(status.getCommitVersion()).isEqualTo(commitTs);
    assertThat(status.getLockTtl()).isZero();
  }

  @Test
  void aNewerClientHasASecondToCheckTheSecondariesItself() {
    long commitTs = prewriteAsync("c", "d", "e");
    assertThat(check("c", request -> request.setVerifyIsPrimary(true)).hasLockInfo()).isTrue();
    var later = check("c", request -> request.setVerifyIsPrimary(true).setCurrentTs(LONG_EXPIRED));
    assertThat(later.getCommitVersion()).isEqualTo(commitTs);
  }

  @Test
  void anAsyncCommitThatFellBackToTwoPhasesIsRolledBack() {
    prewriteAsync("c", "d");
    calls.kvPrewrite(client.prewriteRequest(START, "v", "e").setPrimaryLock(bytes("c")).build());
    assertThat(check("c", _ -> {}).getAction()).isEqualTo(Action.TTLExpireRollback);
    assertPairs("d!", "e!");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void noRollbackUndoesACommit(boolean isAsync) {
    if (isAsync) {
      prewriteAsync("c", "d", "e");
      assertThat(rollBack("c").getError().getAbort()).contains("Committed");
    } else {
      client.prewrite(START, "v", "c", "d", "e");
      client.commit(START, START + 1, "c");
    }
    assertThat(rollBack("d").getError().getAbort()).contains("Committed");
    resolveRegion(0);
    assertPairs("c=v", "d=v", "e=v");
  }

  private BatchRollbackResponse rollBackAsClientGo(String key) {
    var request = BatchRollbackRequest.newBuilder().setStartVersion(START).addKeys(bytes(key));
    request.setContext(CONTEXT.toBuilder().setMaxExecutionDurationMs(20_000));
    return calls.kvBatchRollback(request.build());
  }

  /// Its commit can fail at a key that it only checks, which is not among the secondaries.
  @ParameterizedTest
  @ValueSource(strings = {"c", "d"})
  void clientGoRollsBackAnAsyncCommitThatHasAllItsLocks(String key) {
    prewriteAsync("c", "d", "e");
    assertThat(rollBackAsClientGo(key).toString()).doesNotContain("error");
    resolveRegion(0);
    assertPairs();
  }

  @Test
  void clientGoCannotRollBackOnceAKeyIsCommitted() {
    client.commit(START, prewriteAsync("c", "d", "e"), "e");
    assertThat(rollBackAsClientGo("c").getError().getAbort()).contains("Committed");
    assertThat(rollBackAsClientGo("d").getError().getAbort()).contains("Committed");
  }

  @Test
  void aReadersCleanupAtASecondaryKeyFollowsThePrimaryKey() {
    prewriteAsync("c", "d");
    var request = CleanupRequest.newBuilder().setStartVersion(START).setKey(bytes("d"));
    request.setContext(CONTEXT.toBuilder().setRequestSource(RequestSources.QUERY));
    var response = calls.kvCleanup(request.build());
    assertThat(response.getCommitVersion()).isZero();
    assertThat(response.getRegionError().getMessage()).contains("undecided");
  }

  @Test
  void aCheckAtASecondaryKeyFollowsThePrimaryKey() {
    client.prewrite(START, "v", "c", "d", "e");
    client.commit(START, START + 1, "c");
    var early = check("d", request -> request.setCurrentTs(20).setCallerStartTs(Timestamps.MAX));
    assertThat(early.getAction()).isEqualTo(Action.NoAction);
    assertThat(check("d", _ -> {}).getCommitVersion()).isEqualTo(START + 1);
    assertThat(cleanUp("e").getCommitVersion()).isEqualTo(START + 1);
    assertPairs("c=v", "d=v", "e=v");
  }

  @Test
  void aTransactionCannotCommitAfterTheRollbackOfASecondaryKey() {
    client.prewrite(START, "v", "c", "d");
    assertThat(rollBack("d").hasError()).isFalse();
    assertThat(client.commit(START, START + 1, "c").hasError()).isTrue();
  }

  @Test
  void clientJavaIsToldToResolveAPessimisticLockLikeAnyOther() {
    calls.kvPessimisticLock(
        PessimisticLockRequest.newBuilder()
            .setContext(CONTEXT)
            .addMutations(Mutation.newBuilder().setOp(Op.PessimisticLock).setKey(bytes("c")))
            .setPrimaryLock(bytes("c"))
            .setStartVersion(START)
            .setForUpdateTs(START)
            .build());
    var prewrite = client.prewriteRequest(20, "v", "c");
    assertThat(calls.kvPrewrite(prewrite.build()).getErrors(0).getLocked().getLockType())
        .isEqualTo(Op.PessimisticLock);
    prewrite.setMinCommitTs(20);
    assertThat(calls.kvPrewrite(prewrite.build()).getErrors(0).getLocked().getLockType())
        .isEqualTo(Op.Lock);
    resolveRegion(0);
    assertThat(calls.kvPrewrite(prewrite.build()).getErrorsList()).isEmpty();
  }
}
