package dev.cairn.client.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.client.KvTransaction;
import dev.cairn.client.Range;
import dev.cairn.client.Transactions;
import dev.cairn.client.error.ConflictException;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.internal.TxnContext;
import dev.cairn.client.txn.TxnCluster.Reply;
import java.time.Duration;
import kvproto.kvrpcpb.BatchRollbackRequest;
import kvproto.kvrpcpb.CheckTxnStatusRequest;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.CommitResponse;
import kvproto.kvrpcpb.CommitTsExpired;
import kvproto.kvrpcpb.GetRequest;
import kvproto.kvrpcpb.GetResponse;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.LockInfo;
import kvproto.kvrpcpb.Op;
import kvproto.kvrpcpb.PessimisticLockRequest;
import kvproto.kvrpcpb.PessimisticLockResponse;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.PrewriteResponse;
import kvproto.kvrpcpb.ScanRequest;
import kvproto.kvrpcpb.ScanResponse;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The requests of serializable transactions, and the limit on lock waits.
final class ReadValidationTest {
  private final ScriptedCluster cluster = new ScriptedCluster();
  private final Transactions transactions =
      new Transactions(
          TxnContext.of(cluster, cluster.clock, SystemEnv.create().random(), TxnConfig.DEFAULT));
  private KvTransaction txn = transactions.beginSerializable();

  @BeforeEach
  void readAKey() {
    cluster.dropsDelayedTasks = true;
    cluster.respondWith(ScriptedCluster::success);
    assertThat(txn.get("read")).isEmpty();
  }

  private long writeAndCommit() {
    txn.put("written", "1");
    return txn.commit();
  }

  private void answer(Class<?> kind, Message response) {
    cluster.respondWith(request ->
        kind.isInstance(request)
            ? new Reply.Response<>(response)
            : ScriptedCluster.success(request));
  }

  private KeyError lockOf(long startTs) {
    var key = ByteString.copyFromUtf8("read");
    return KeyError.newBuilder()
        .setLocked(
            LockInfo.newBuilder()
                .setKey(key)
                .setPrimaryLock(key)
                .setLockVersion(startTs)
                .setLockTtl(60_000))
        .build();
  }

  @Test
  void aTransactionThatOnlyReadsSendsNothingMore() {
    txn.commit();
    assertThat(cluster.requests(Message.class)).hasSize(1);
  }

  @Test
  void readsOfWrittenKeysNeedNoValidation() {
    txn.put("read", "1");
    txn.commit();
    assertThat(cluster.requests(Message.class)).hasSize(2);
    assertThat(cluster.requests(PrewriteRequest.class).getFirst().getTryOnePc()).isTrue();
  }

  @Test
  void otherReadsAreRepeatedAtTheCommitTsBetweenTheTwoPhases() {
    long commitTs = writeAndCommit();
    assertThat(cluster.requests(Message.class).subList(1, 4))
        .hasExactlyElementsOfTypes(PrewriteRequest.class, GetRequest.class, CommitRequest.class);
    assertThat(cluster.requests(GetRequest.class).getLast().getVersion()).isEqualTo(commitTs);
    assertThat(cluster.requests(PrewriteRequest.class))
        .noneMatch(request ->
            request.getTryOnePc() || request.getUseAsyncCommit() || request.getMinCommitTs() != 0);
  }

  @Test
  void aPushedCommitTsIsValidatedAgain() {
    var pushed = KeyError.newBuilder().setCommitTsExpired(CommitTsExpired.getDefaultInstance());
    cluster.respondWith(request -> {
      if (request instanceof CommitRequest) {
        answer(GetRequest.class, GetResponse.getDefaultInstance());
        return new Reply.Response<>(CommitResponse.newBuilder().setError(pushed).build());
      }
      return ScriptedCluster.success(request);
    });
    assertThatThrownBy(this::writeAndCommit)
        .isInstanceOf(ConflictException.class)
        .hasMessageContaining("has changed key");
    assertThat(cluster.requests(CommitRequest.class)).hasSize(1);
    assertThat(cluster.requests(BatchRollbackRequest.class)).hasSize(1);
  }

  @Test
  void theLockOfAYoungerTransactionIsAConflict() {
    answer(
        GetRequest.class,
        GetResponse.newBuilder().setError(lockOf(transactions.timestamp())).build());
    assertThatThrownBy(this::writeAndCommit).isInstanceOf(ConflictException.class);
    assertThat(cluster.clock.monotonicNanos()).isZero();
  }

  @Test
  void theLockOfAnOlderTransactionIsAwaited() {
    answer(
        GetRequest.class,
        GetResponse.newBuilder().setError(lockOf(txn.startTimestamp() - 1)).build());
    assertWaitsUntilTheLimit(this::writeAndCommit);
    assertThat(cluster.requests(BatchRollbackRequest.class)).hasSize(1);
  }

  @Test
  void anUnansweredValidationRollsBack() {
    cluster.respondWith(request ->
        request instanceof GetRequest
            ? new Reply.NoResponse<>()
            : ScriptedCluster.success(request));
    assertThatThrownBy(this::writeAndCommit).isInstanceOf(UnavailableException.class);
    assertThat(cluster.requests(CommitRequest.class)).isEmpty();
  }

  @Test
  void theLimitEndsTheWaitOfARead() {
    answer(
        GetRequest.class,
        GetResponse.newBuilder().setError(lockOf(txn.startTimestamp() - 1)).build());
    assertWaitsUntilTheLimit(() -> txn.get("other"));
    assertThat(txn.getForUpdate("free")).isEmpty();
  }

  @Test
  void theLimitEndsTheWaitOfALock() {
    answer(
        PessimisticLockRequest.class,
        PessimisticLockResponse.newBuilder().addErrors(lockOf(txn.startTimestamp() - 1)).build());
    assertWaitsUntilTheLimit(() -> txn.getForUpdate("read"));
  }

  @Test
  void theLimitEndsTheWaitOfAPrewrite() {
    answer(
        PrewriteRequest.class,
        PrewriteResponse.newBuilder().addErrors(lockOf(txn.startTimestamp() - 1)).build());
    assertWaitsUntilTheLimit(this::writeAndCommit);
  }

  private void assertWaitsUntilTheLimit(Runnable call) {
    txn.limitLockWaits(Duration.ofSeconds(2));
    assertThatThrownBy(call::run)
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining("lock wait timeout");
    assertThat(Duration.ofNanos(cluster.clock.monotonicNanos()))
        .isBetween(Duration.ofSeconds(2), Duration.ofSeconds(3));
    assertThat(cluster.requests(CommitRequest.class)).isEmpty();
  }

  @Test
  void theLimitEndsTheRestartsOfAWriteOnlyTransaction() {
    var lock = lockOf(txn.startTimestamp()).toBuilder();
    lock.getLockedBuilder().setLockType(Op.PessimisticLock);
    answer(PrewriteRequest.class, PrewriteResponse.newBuilder().addErrors(lock).build());
    txn = transactions.begin();
    txn.put("x", "1");
    assertWaitsUntilTheLimit(this::writeAndCommit);
  }

  @Test
  void readersCannotPushAPessimisticPrimaryEither() {
    assertThat(txn.getForUpdate("locked")).isEmpty();
    assertThat(cluster.requests(PessimisticLockRequest.class).getFirst().getMinCommitTs()).isZero();
  }

  @Test
  void aPrewriteYieldsToAYoungerLockAlsoAfterALostResponse() {
    var locked = PrewriteResponse.newBuilder().addErrors(lockOf(transactions.timestamp())).build();
    cluster.respondWith(_ -> {
      answer(PrewriteRequest.class, locked);
      return new Reply.NoResponse<>();
    });
    assertThatThrownBy(this::writeAndCommit).isInstanceOf(ConflictException.class);
  }

  @Test
  void aYoungerLockAmongOlderOnesIsAConflictWithoutAWait() {
    var locks = ScanResponse.newBuilder();
    answer(ScanRequest.class, locks.build());
    assertThat(txn.scan(Range.prefix("r")).toList()).isEmpty();
    for (long offset : new long[] {-2, 1, -1}) {
      locks.addPairsBuilder().setError(lockOf(txn.startTimestamp() + offset));
    }
    answer(ScanRequest.class, locks.build());
    assertThatThrownBy(this::writeAndCommit).isInstanceOf(ConflictException.class);
    assertThat(cluster.requests(CheckTxnStatusRequest.class)).hasSize(1);
    assertThat(cluster.clock.monotonicNanos()).isZero();
  }

  /// The first validation meets a younger transaction in the range.
  private void takeASeat(Reply<?> lockReply) {
    cluster.respondWith(request -> {
      if (!(request instanceof ScanRequest)) {
        return request instanceof PessimisticLockRequest
            ? lockReply
            : ScriptedCluster.success(request);
      }
      var response = ScanResponse.newBuilder();
      if (cluster.requests(ScanRequest.class).size() == 2) {
        response.addPairsBuilder().setError(lockOf(transactions.timestamp()));
      }
      return new Reply.Response<>(response.build());
    });
    transactions.executeSerializable(
        guest -> guest.put("r" + guest.scan(Range.prefix("r")).toList().size(), "taken"));
  }

  @Test
  void rivalsForARangeQueueAtItsFirstKeyAndStillValidate() {
    takeASeat(ScriptedCluster.success(PessimisticLockRequest.getDefaultInstance()));
    assertThat(cluster.requests(PessimisticLockRequest.class))
        .map(lock -> lock.getMutations(0).getKey().toStringUtf8())
        .containsExactly("r", "r0");
    assertThat(cluster.requests(ScanRequest.class)).hasSize(4);
  }

  @Test
  void aReadThatMayNotBeLockedIsRetriedWithoutTheLock() {
    var refusal = PessimisticLockResponse.newBuilder();
    refusal.addErrorsBuilder().setAbort("permission denied");
    takeASeat(new Reply.Response<>(refusal.build()));
    assertThat(cluster.requests(PessimisticLockRequest.class)).hasSize(1);
    assertThat(cluster.requests(CommitRequest.class)).isNotEmpty();
  }
}
