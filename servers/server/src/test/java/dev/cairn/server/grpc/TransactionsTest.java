package dev.cairn.server.grpc;

import static dev.cairn.server.grpc.TxnRequestSender.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.format.FormatLevel;
import dev.cairn.engine.replicated.RegionError;
import java.time.Duration;
import java.util.Collections;
import kvproto.kvrpcpb.Action;
import kvproto.kvrpcpb.BatchGetRequest;
import kvproto.kvrpcpb.BatchRollbackRequest;
import kvproto.kvrpcpb.BufferBatchGetRequest;
import kvproto.kvrpcpb.CheckSecondaryLocksRequest;
import kvproto.kvrpcpb.CheckTxnStatusRequest;
import kvproto.kvrpcpb.CleanupRequest;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.DeleteRangeRequest;
import kvproto.kvrpcpb.FlashbackToVersionRequest;
import kvproto.kvrpcpb.FlushRequest;
import kvproto.kvrpcpb.GetLockWaitInfoRequest;
import kvproto.kvrpcpb.IsolationLevel;
import kvproto.kvrpcpb.LockInfo;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.MvccGetByKeyRequest;
import kvproto.kvrpcpb.MvccGetByStartTsRequest;
import kvproto.kvrpcpb.MvccWrite;
import kvproto.kvrpcpb.Op;
import kvproto.kvrpcpb.PessimisticLockRequest;
import kvproto.kvrpcpb.PessimisticRollbackRequest;
import kvproto.kvrpcpb.PrepareFlashbackToVersionRequest;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.ResolveLockRequest;
import kvproto.kvrpcpb.ScanLockRequest;
import kvproto.kvrpcpb.TxnHeartBeatRequest;
import kvproto.tikvpb.TikvGrpc;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TransactionsTest {
  private static final Context CONTEXT = GrpcTestServer.context();

  private final GrpcTestServer store = new GrpcTestServer();
  private final TikvGrpc.TikvBlockingStub calls = store.client();
  private final TxnRequestSender client = new TxnRequestSender(calls, CONTEXT);

  @AfterEach
  void close() {
    assertThat(store.unexpected).isEmpty();
    store.awaitMemoryReleased();
    store.close();
  }

  @Test
  void aLaterReadSeesTheLock() {
    client.put(10, "old", "k");
    assertThat(client.prewrite(20, "new", "k").getErrorsList()).isEmpty();
    var locked = client.get("k", 30).getError().getLocked();
    assertThat(locked.getLockVersion()).isEqualTo(20);
    assertThat(locked.getPrimaryLock()).isEqualTo(bytes("k"));
    assertThat(client.get("k", 15).getValue()).isEqualTo(bytes("old"));
    var passing = CONTEXT.toBuilder().addResolvedLocks(20).build();
    assertThat(new TxnRequestSender(calls, passing).get("k", 30).getValue())
        .isEqualTo(bytes("old"));
    var knowing = CONTEXT.toBuilder().addCommittedLocks(20).build();
    assertThat(new TxnRequestSender(calls, knowing).get("k", 30).getValue())
        .isEqualTo(bytes("new"));
    var careless = CONTEXT.toBuilder().setIsolationLevel(IsolationLevel.RC).build();
    assertThat(new TxnRequestSender(calls, careless).get("k", 30).getValue())
        .isEqualTo(bytes("old"));
    assertThat(client.commit(20, 21, "k").getCommitVersion()).isEqualTo(21);
    assertThat(client.get("k", 30).getValue()).isEqualTo(bytes("new"));
    assertThat(client.get("l", 30).getNotFound()).isTrue();
  }

  @Test
  void rcCheckTsReportsANewerVersion() {
    client.put(10, "v", "k");
    client.put(20, "w", "k");
    var checked = CONTEXT.toBuilder().setIsolationLevel(IsolationLevel.RCCheckTS).build();
    var careful = new TxnRequestSender(calls, checked);
    assertThat(careful.get("k", 15).getError().getConflict().getConflictCommitTs()).isEqualTo(21);
    assertThat(calls.kvScan(careful.scan("c", 15).build()).getError().hasConflict()).isTrue();
    assertThat(careful.texts(careful.scan("c", 25))).containsExactly("k=w");
  }

  @Test
  void aScanHasAnErrorInThePlaceOfALockedPair() {
    client.put(10, "v", "c", "d", "e", "f");
    client.prewrite(20, "w", "d");
    assertThat(client.texts(client.scan("c", 30))).containsExactly("c=v", "d!", "e=v", "f=v");
    assertThat(client.texts(client.scan("f", 30).setReverse(true)))
        .containsExactly("e=v", "d!", "c=v");
    assertThat(client.texts(client.scan("c", 30).setLimit(2))).containsExactly("c=v", "d!");
    assertThat(client.texts(client.scan("c", 15).setEndKey(bytes("e"))))
        .containsExactly("c=v", "d=v");
    assertThat(client.texts(client.scan("c", 15).setKeyOnly(true)))
        .containsExactly("c=", "d=", "e=", "f=");
    assertThat(client.texts(client.scan("c", 15).setSampleStep(2))).containsExactly("c=v", "e=v");
    assertThat(client.texts(client.scan("c", 15).setLimit(0))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 20})
  void aBatchGetKeepsTheRequestOrder(int missingKeys) {
    client.put(10, "v", "c", "d", "e");
    client.prewrite(20, "w", "d");
    var response =
        calls.kvBatchGet(
            BatchGetRequest.newBuilder()
                .setContext(CONTEXT)
                .setVersion(30)
                .setNeedCommitTs(true)
                .addKeys(bytes("e"))
                .addAllKeys(Collections.nCopies(missingKeys, bytes("x")))
                .addKeys(bytes("d"))
                .addKeys(bytes("c"))
                .build());
    assertThat(response.getPairsList())
        .map(TxnRequestSender::text)
        .containsExactly("e=v", "d!", "c=v");
    assertThat(response.getPairs(0).getCommitTs()).isEqualTo(11);
  }

  @Test
  void aRejectionByTheRegionIsARegionError() {
    store.kv.refuseWith(new RegionError.NotLeader(ScriptedKv.REGION.id(), ScriptedKv.LEADER));
    assertThat(client.get("k", 1).getRegionError().hasNotLeader()).isTrue();
    assertThat(calls.kvScan(client.scan("k", 1).build()).getRegionError().hasNotLeader()).isTrue();
    assertThat(client.prewrite(1, "v", "k").getRegionError().hasNotLeader()).isTrue();
    assertThat(client.commit(1, 2, "k").getRegionError().hasNotLeader()).isTrue();
    var resolve = ResolveLockRequest.newBuilder().setContext(CONTEXT).setStartVersion(1);
    assertThat(calls.kvResolveLock(resolve.build()).getRegionError().hasNotLeader()).isTrue();
    store.kv.refuseWith(null);
    assertThat(client.get("a", 1).getRegionError().hasKeyNotInRegion()).isTrue();
    assertThat(client.prewrite(1, "v", "z").getRegionError().hasKeyNotInRegion()).isTrue();
    assertThat(calls.kvScan(client.scan("a", 1).build()).getRegionError().hasKeyNotInRegion())
        .isTrue();
  }

  @Test
  void locksOfAWholeRegionAreFoundAndResolved() {
    client.prewrite(10, "v", "c", "e", "g");
    client.prewrite(20, "w", "d");
    var scan = ScanLockRequest.newBuilder().setContext(CONTEXT).setMaxVersion(20);
    assertThat(calls.kvScanLock(scan.setStartKey(bytes("c")).build()).getLocksList())
        .map(LockInfo::getKey)
        .containsExactly(bytes("c"), bytes("d"), bytes("e"), bytes("g"));
    assertThat(calls.kvScanLock(scan.setLimit(2).setMaxVersion(19).build()).getLocksList())
        .map(LockInfo::getKey)
        .containsExactly(bytes("c"), bytes("e"));
    var resolve = ResolveLockRequest.newBuilder().setContext(CONTEXT).setStartVersion(10);
    var one = resolve.setCommitVersion(15).addKeys(bytes("e")).build();
    assertThat(calls.kvResolveLock(one).hasError()).isFalse();
    assertThat(client.texts(client.scan("c", 30))).containsExactly("c!", "d!", "e=v", "g!");
    assertThat(calls.kvResolveLock(resolve.clearKeys().build()).hasError()).isFalse();
    assertThat(client.texts(client.scan("c", 30))).containsExactly("c=v", "d!", "e=v", "g=v");
  }

  @Test
  void everyOtherWriteRequestReachesItsCommand() {
    client.prewrite(10, "v", "c", "d", "e");
    var beat = TxnHeartBeatRequest.newBuilder().setContext(CONTEXT).setStartVersion(10);
    beat.setPrimaryLock(bytes("c")).setAdviseLockTtl(9_000);
    assertThat(calls.kvTxnHeartBeat(beat.build()).getLockTtl()).isEqualTo(9_000);
    var status = CheckTxnStatusRequest.newBuilder().setContext(CONTEXT).setLockTs(10);
    assertThat(calls.kvCheckTxnStatus(status.setPrimaryKey(bytes("c")).build()).getLockTtl())
        .isEqualTo(9_000);
    var check = CheckSecondaryLocksRequest.newBuilder().setContext(CONTEXT).setStartVersion(10);
    assertThat(calls.kvCheckSecondaryLocks(check.addKeys(bytes("d")).build()).getLocksList())
        .hasSize(1);
    var rollback = BatchRollbackRequest.newBuilder().setContext(CONTEXT).setStartVersion(10);
    assertThat(calls.kvBatchRollback(rollback.addKeys(bytes("d")).build()).hasError()).isFalse();
    var cleanup = CleanupRequest.newBuilder().setContext(CONTEXT).setStartVersion(10);
    assertThat(calls.kvCleanup(cleanup.setKey(bytes("c")).build()).hasError()).isFalse();
    assertThat(client.texts(client.scan("c", 30))).containsExactly("e!");
  }

  @Test
  void aLargeTransactionReadsBackWhatItHasFlushed() {
    var flush = FlushRequest.newBuilder().setContext(CONTEXT).setStartTs(10).setGeneration(1);
    flush.setPrimaryKey(bytes("c"));
    flush.addMutations(Mutation.newBuilder().setOp(Op.Put).setKey(bytes("c")).setValue(bytes("v")));
    flush.addMutations(Mutation.newBuilder().setOp(Op.Del).setKey(bytes("d")));
    assertThat(calls.kvFlush(flush.build()).getErrorsList()).isEmpty();
    var read = BufferBatchGetRequest.newBuilder().setContext(CONTEXT).setVersion(10);
    read.addKeys(bytes("e")).addKeys(bytes("d")).addKeys(bytes("c"));
    assertThat(calls.kvBufferBatchGet(read.build()).getPairsList())
        .map(TxnRequestSender::text)
        .containsExactly("d=", "c=v");
    assertThat(calls.kvBufferBatchGet(read.setVersion(11).build()).getPairsList()).isEmpty();
    assertThat(client.texts(client.scan("c", 30))).containsExactly("c!", "d!");
  }

  @Test
  void aFlashbackRestoresARegionInTwoPhases() {
    client.put(10, "old", "c");
    client.put(20, "new", "c", "d");
    client.prewrite(25, "w", "e");
    var prepare = PrepareFlashbackToVersionRequest.newBuilder().setContext(CONTEXT);
    prepare.setStartKey(bytes("c")).setVersion(15).setStartTs(30);
    assertThat(calls.kvPrepareFlashbackToVersion(prepare.build()).getError()).isEmpty();
    var flashback = FlashbackToVersionRequest.newBuilder().setContext(CONTEXT);
    flashback.setStartKey(bytes("c")).setVersion(15).setStartTs(30);
    assertThat(calls.kvFlashbackToVersion(flashback.setCommitTs(30).build()).getError())
        .contains("commit_ts (30)");
    assertThat(calls.kvFlashbackToVersion(flashback.setCommitTs(31).build()).getError()).isEmpty();
    assertThat(client.texts(client.scan("c", 40))).containsExactly("c=old");
    store.kv.refuseWith(new RegionError.FlashbackInProgress(ScriptedKv.REGION.id(), 30));
    var refused = calls.kvPrepareFlashbackToVersion(prepare.build()).getRegionError();
    assertThat(refused.getFlashbackInProgress().getFlashbackStartTs()).isEqualTo(30);
  }

  /// client-java sends this for a lock without a TTL.
  @Test
  void theMaximumTimestampDoesNotBlockCommits() {
    client.prewrite(10, "v", "c");
    var status = CheckTxnStatusRequest.newBuilder().setContext(CONTEXT).setLockTs(10);
    status.setPrimaryKey(bytes("c")).setCallerStartTs(12).setCurrentTs(Long.MAX_VALUE);
    assertThat(calls.kvCheckTxnStatus(status.build()).getAction())
        .isEqualTo(Action.TTLExpireRollback);
    var whole =
        PrewriteRequest.newBuilder()
            .setContext(CONTEXT)
            .setStartVersion(14)
            .setPrimaryLock(bytes("c"))
            .setTryOnePc(true)
            .addMutations(Mutation.newBuilder().setOp(Op.Put).setKey(bytes("c")));
    assertThat(calls.kvPrewrite(whole.build()).getOnePcCommitTs()).isEqualTo(15);
  }

  @Test
  void aPessimisticLockWaiterIsListed() {
    assertThat(calls.kvPessimisticLock(pessimistic(10, 0)).getErrorsList()).isEmpty();
    var waiting = TikvGrpc.newFutureStub(store.channel).kvPessimisticLock(pessimistic(20, 60_000));
    var ask = GetLockWaitInfoRequest.newBuilder().setContext(CONTEXT).build();
    var seen = calls.getLockWaitInfo(ask);
    while (seen.getEntriesCount() == 0) {
      // The store ends every wait after a second.
      if (waiting.isDone()) {
        waiting = TikvGrpc.newFutureStub(store.channel).kvPessimisticLock(pessimistic(20, 60_000));
      }
      seen = calls.getLockWaitInfo(ask);
    }
    assertThat(seen.getEntries(0).getTxn()).isEqualTo(20);
    assertThat(seen.getEntries(0).getWaitForTxn()).isEqualTo(10);
    assertThat(seen.getEntries(0).getKey()).isEqualTo(bytes("k"));
    var rollback =
        PessimisticRollbackRequest.newBuilder()
            .setContext(CONTEXT)
            .setStartVersion(10)
            .setForUpdateTs(10)
            .addKeys(bytes("k"))
            .build();
    assertThat(calls.kVPessimisticRollback(rollback).getErrorsList()).isEmpty();
    assertThat(waiting).succeedsWithin(Duration.ofSeconds(20));
  }

  @Test
  void scanLockFindsAPessimisticLock() {
    client.prewrite(20, "v", "l");
    assertThat(calls.kvPessimisticLock(pessimistic(10, 0)).getErrorsList()).isEmpty();
    var scan = ScanLockRequest.newBuilder().setContext(CONTEXT).setStartKey(bytes("c"));
    assertThat(calls.kvScanLock(scan.setMaxVersion(30).build()).getLocksList())
        .map(lock -> lock.getKey().toStringUtf8() + " " + lock.getLockType())
        .containsExactly("k PessimisticLock", "l Put");
    assertThat(calls.kvScanLock(scan.setLimit(1).build()).getLocksCount()).isEqualTo(1);
    assertThat(calls.kvScanLock(scan.setMaxVersion(5).build()).getLocksList()).isEmpty();
  }

  private static PessimisticLockRequest pessimistic(long startTs, long waitMillis) {
    return PessimisticLockRequest.newBuilder()
        .setContext(CONTEXT)
        .setStartVersion(startTs)
        .setForUpdateTs(startTs)
        .setPrimaryLock(bytes("k"))
        .setLockTtl(3_000)
        .setWaitTimeout(waitMillis)
        .addMutations(Mutation.newBuilder().setOp(Op.PessimisticLock).setKey(bytes("k")))
        .build();
  }

  private static PessimisticLockRequest shared(long startTs) {
    var request = pessimistic(startTs, -1).toBuilder().setPrimaryLock(bytes("p"));
    request.getMutationsBuilder(0).setOp(Op.SharedPessimisticLock);
    return request.build();
  }

  @Test
  void sharedLocksAreRefusedBelowFormatLevel2() {
    store.formatLevel = FormatLevel.LEVEL_1;
    assertThat(calls.kvPessimisticLock(shared(10)).getErrors(0).getAbort())
        .contains("need format level 2");
    var prewrite =
        PrewriteRequest.newBuilder()
            .setContext(CONTEXT)
            .setStartVersion(10)
            .setForUpdateTs(10)
            .setPrimaryLock(bytes("p"))
            .addMutations(Mutation.newBuilder().setOp(Op.SharedLock).setKey(bytes("k")));
    assertThat(calls.kvPrewrite(prewrite.build()).getErrors(0).getAbort())
        .contains("need format level 2");
    assertThat(calls.kvPessimisticLock(pessimistic(20, -1)).getErrorsList()).isEmpty();
  }

  @Test
  void aSharedLockMayBeRetriedWhileTheFormatLevelRises() {
    store.formatLevel = FormatLevel.LEVEL_1;
    store.targetFormatLevel = FormatLevel.SUPPORTED;
    var response = calls.kvPessimisticLock(shared(10));
    assertThat(response.getErrorsList()).isEmpty();
    assertThat(response.getRegionError().getServerIsBusy().getReason()).contains("format level 2");
    var exclusive = calls.kvPessimisticLock(pessimistic(20, -1));
    assertThat(exclusive.hasRegionError()).isFalse();
    assertThat(exclusive.getErrorsList()).isEmpty();
  }

  @Test
  void aLockScanListsOnlyTheOldHoldersOfASharedLock() {
    for (long startTs : new long[] {30, 10, 20}) {
      assertThat(calls.kvPessimisticLock(shared(startTs)).getErrorsList()).isEmpty();
    }
    var scan = ScanLockRequest.newBuilder().setContext(CONTEXT);
    assertThat(calls.kvScanLock(scan.setMaxVersion(9).build()).getLocksList()).isEmpty();
    assertThat(
            calls.kvScanLock(scan.setMaxVersion(20).build()).getLocks(0).getSharedLockInfosList())
        .map(LockInfo::getLockVersion)
        .containsExactly(10L, 20L);
    var search = MvccGetByStartTsRequest.newBuilder().setContext(CONTEXT).setStartTs(30);
    assertThat(calls.mvccGetByStartTs(search.build()).getKey()).isEqualTo(bytes("k"));
  }

  @Test
  void aRangeIsRemovedWithAllItsVersionsAndLocks() {
    client.put(10, "v".repeat(300), "c", "d", "e");
    client.prewrite(20, "w", "d");
    var delete = DeleteRangeRequest.newBuilder().setContext(CONTEXT);
    delete.setStartKey(bytes("d")).setEndKey(bytes("e"));
    assertThat(calls.kvDeleteRange(delete.build()).getError()).isEmpty();
    assertThat(client.texts(client.scan("c", 30).setKeyOnly(true))).containsExactly("c=", "e=");
    assertThat(calls.kvDeleteRange(delete.setStartKey(bytes("f")).build()).getError())
        .contains("is greater than the end key");
  }

  @Test
  void theMvccInfoOfAKeyCanBeRead() {
    client.put(10, "v".repeat(300), "k");
    client.put(20, "short", "k");
    client.prewrite(30, "w", "k");
    var byKey = MvccGetByKeyRequest.newBuilder().setContext(CONTEXT).setKey(bytes("k")).build();
    var info = calls.mvccGetByKey(byKey).getInfo();
    assertThat(info.getLock().getStartTs()).isEqualTo(30);
    assertThat(info.getWritesList()).map(MvccWrite::getCommitTs).containsExactly(21L, 11L);
    assertThat(info.getWrites(0).getShortValue()).isEqualTo(bytes("short"));
    assertThat(info.getValues(0).getValue()).isEqualTo(bytes("v".repeat(300)));
    for (long startTs : new long[] {10, 20, 30}) {
      var search = MvccGetByStartTsRequest.newBuilder().setContext(CONTEXT).setStartTs(startTs);
      var found = calls.mvccGetByStartTs(search.build());
      assertThat(found.getKey()).isEqualTo(bytes("k"));
      assertThat(found.getInfo()).isEqualTo(info);
    }
    var none = MvccGetByStartTsRequest.newBuilder().setContext(CONTEXT).setStartTs(40).build();
    assertThat(calls.mvccGetByStartTs(none).hasInfo()).isFalse();
  }

  @Test
  void aKeyThatIsTooLongIsNotWritten() {
    var key = "k".repeat((8 << 10) + 1);
    assertThat(client.prewrite(10, "v", key).getErrors(0).getAbort())
        .contains("max key size exceeded");
    assertThat(client.get(key, 10).getNotFound()).isTrue();
    client.put(10, "v", key.substring(1));
  }

  @Test
  void aKeyThatOnlyAnotherStoreAllowsCanBeCommittedAndRolledBack() {
    var key = "k".repeat((8 << 10) + 1);
    assertThat(client.commit(10, 11, key).getError().getAbort()).doesNotContain("max key size");
    var rollback = BatchRollbackRequest.newBuilder().setContext(CONTEXT).setStartVersion(10);
    assertThat(calls.kvBatchRollback(rollback.addKeys(bytes(key)).build()).hasError()).isFalse();
    var allowedNowhere = rollback.setKeys(0, bytes("k".repeat((1 << 20) + 1))).build();
    assertThat(calls.kvBatchRollback(allowedNowhere).getError().getAbort())
        .contains("max key size exceeded");
  }
}
