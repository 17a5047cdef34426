package dev.cairn.client.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.cairn.client.error.ConflictException;
import dev.cairn.client.txn.TxnCluster.Reply;
import java.util.ArrayDeque;
import java.util.List;
import kvproto.kvrpcpb.BatchRollbackRequest;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.CommitResponse;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.LockInfo;
import kvproto.kvrpcpb.Op;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.PrewriteResponse;
import org.junit.jupiter.api.Test;

/// Prewrites that meet locks, are large, or are interrupted.
final class CommitterTest {
  private final ScriptedCluster cluster = new ScriptedCluster();
  private final Transaction transaction = cluster.client(TxnConfig.DEFAULT).begin();

  private void put(String key, int valueBytes) {
    transaction.put(ByteString.copyFromUtf8(key), ByteString.copyFrom(new byte[valueBytes]));
  }

  /// The first prewrites get these replies, and every lock belongs to a running transaction.
  private void prewritesGet(List<Reply<?>> first) {
    var replies = new ArrayDeque<>(first);
    cluster.respondWith(request ->
        request instanceof PrewriteRequest && !replies.isEmpty()
            ? replies.remove()
            : ScriptedCluster.success(request));
  }

  private Reply<?> lockedBy(long startTsOffset) {
    return lockedBy(startTsOffset, Op.Put);
  }

  private Reply<?> lockedBy(long startTsOffset, Op type) {
    var key = ByteString.copyFromUtf8("a");
    var lock =
        LockInfo.newBuilder()
            .setKey(key)
            .setPrimaryLock(key)
            .setLockType(type)
            .setLockTtl(60_000)
            .setLockVersion(transaction.startTs() + startTsOffset);
    return new Reply.Response<>(
        PrewriteResponse.newBuilder().addErrors(KeyError.newBuilder().setLocked(lock)).build());
  }

  @Test
  void olderTransactionYieldsToTheLockOfAYoungerOne() {
    put("a", 1);
    prewritesGet(List.of(lockedBy(1)));
    assertThatThrownBy(transaction::commitOrThrow).isInstanceOf(ConflictException.class);
    assertThat(cluster.requests(PrewriteRequest.class)).hasSize(1);
    assertThat(cluster.requests(BatchRollbackRequest.class)).as("nothing to roll back").isEmpty();
  }

  @Test
  void aYieldingTransactionRollsBackItsOtherLocks() {
    put("a", 1);
    put("z", 1);
    var locked = lockedBy(1);
    cluster.respondWith(request ->
        request instanceof PrewriteRequest && cluster.requests(PrewriteRequest.class).size() == 2
            ? locked
            : ScriptedCluster.success(request));
    assertThatThrownBy(transaction::commitOrThrow).isInstanceOf(ConflictException.class);
    assertThat(cluster.requests(BatchRollbackRequest.class)).hasSize(2);
  }

  @Test
  void everyHolderOfASharedLockIsChecked() {
    put("a", 1);
    var key = ByteString.copyFromUtf8("a");
    var holder =
        LockInfo.newBuilder()
            .setKey(key)
            .setPrimaryLock(key)
            .setLockType(Op.Lock)
            .setLockTtl(60_000);
    var older = holder.setLockVersion(transaction.startTs() - 1).build();
    var younger = holder.setLockVersion(transaction.startTs() + 1).build();
    var lock =
        older.toBuilder()
            .setLockType(Op.SharedLock)
            .addSharedLockInfos(older)
            .addSharedLockInfos(younger);
    prewritesGet(
        List.of(
            new Reply.Response<>(
                PrewriteResponse.newBuilder()
                    .addErrors(KeyError.newBuilder().setLocked(lock))
                    .build())));
    assertThatThrownBy(transaction::commitOrThrow).isInstanceOf(ConflictException.class);
  }

  @Test
  void youngerTransactionWaits() {
    put("a", 1);
    prewritesGet(List.of(lockedBy(-1), lockedBy(-1)));
    assertThat(transaction.commit()).isInstanceOf(CommitOutcome.Committed.class);
    assertThat(cluster.requests(PrewriteRequest.class)).hasSize(3);
  }

  @Test
  void transactionThatHoldsLocksYieldsToAnOlderPessimisticLock() {
    put("a", 1);
    put("z", 1);
    prewritesGet(List.of(lockedBy(-1, Op.PessimisticLock)));
    assertThatThrownBy(transaction::commitOrThrow).isInstanceOf(ConflictException.class);
  }

  @Test
  void olderTransactionWaitsAfterALostResponse() {
    put("a", 1);
    prewritesGet(List.of(new Reply.NoResponse<>(), lockedBy(1)));
    assertThat(transaction.commit()).isInstanceOf(CommitOutcome.Committed.class);
    assertThat(cluster.requests(BatchRollbackRequest.class)).isEmpty();
  }

  /// The first attempt may have committed. After a split, its repetition falls back to 2PC.
  private void loseOnePhaseResponse(CommitResponse commit) {
    put("a", 1);
    cluster.respondWith(request -> {
      if (request instanceof PrewriteRequest) {
        return cluster.requests(PrewriteRequest.class).size() == 1
            ? new Reply.NoResponse<>()
            : new Reply.Response<>(PrewriteResponse.getDefaultInstance());
      }
      return request instanceof CommitRequest
          ? new Reply.Response<>(commit)
          : ScriptedCluster.success(request);
    });
  }

  @Test
  void theCommitTsIsThatOfALostAttemptThatCommitted() {
    long actual = transaction.startTs() + 1;
    loseOnePhaseResponse(CommitResponse.newBuilder().setCommitVersion(actual).build());
    assertThat(transaction.commit()).isEqualTo(new CommitOutcome.Committed(actual));
  }

  @Test
  void aFailedSecondPhaseDoesNotRuleOutThatALostAttemptCommitted() {
    loseOnePhaseResponse(
        CommitResponse.newBuilder()
            .setError(KeyError.newBuilder().setAbort("below the GC safe point"))
            .build());
    assertThat(transaction.commit()).isInstanceOf(CommitOutcome.Undetermined.class);
  }

  @Test
  void largeTransactionInOneRegionIsSplitAndNotCommittedInOnePhase() {
    cluster.dropsDelayedTasks = true;
    List.of("a", "b", "c", "d", "e").forEach(key -> put(key, 400 << 10));
    prewritesGet(List.of());
    assertThat(transaction.commit()).isInstanceOf(CommitOutcome.Committed.class);
    var prewrites = cluster.requests(PrewriteRequest.class);
    assertThat(prewrites).map(PrewriteRequest::getMutationsCount).containsExactly(1, 2, 2);
    assertThat(prewrites).noneMatch(PrewriteRequest::getUseAsyncCommit);
    assertThat(prewrites).noneMatch(PrewriteRequest::getTryOnePc);
  }

  @Test
  void asyncCommitWithAllLocksWrittenIsNotRolledBackByAnInterrupt() {
    put("a", 1);
    put("z", 1);
    var _ = transaction.startTs();
    prewritesGet(List.of());
    cluster.isInterruptedAfterTasks = true;
    assertThat(transaction.commit()).isNotInstanceOf(CommitOutcome.RolledBack.class);
    assertThat(cluster.requests(BatchRollbackRequest.class)).isEmpty();
  }
}
