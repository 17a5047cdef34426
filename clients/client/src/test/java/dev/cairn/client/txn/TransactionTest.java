package dev.cairn.client.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.ByteString;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.client.txn.TxnCluster.Reply;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import kvproto.errorpb.EpochNotMatch;
import kvproto.errorpb.Error;
import kvproto.kvrpcpb.Action;
import kvproto.kvrpcpb.BatchGetRequest;
import kvproto.kvrpcpb.BatchGetResponse;
import kvproto.kvrpcpb.BatchRollbackRequest;
import kvproto.kvrpcpb.BatchRollbackResponse;
import kvproto.kvrpcpb.CheckTxnStatusRequest;
import kvproto.kvrpcpb.CheckTxnStatusResponse;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.CommitResponse;
import kvproto.kvrpcpb.CommitTsExpired;
import kvproto.kvrpcpb.DeleteRangeRequest;
import kvproto.kvrpcpb.DeleteRangeResponse;
import kvproto.kvrpcpb.GetRequest;
import kvproto.kvrpcpb.GetResponse;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.KvPair;
import kvproto.kvrpcpb.LockInfo;
import kvproto.kvrpcpb.Op;
import kvproto.kvrpcpb.PessimisticLockRequest;
import kvproto.kvrpcpb.PessimisticLockResponse;
import kvproto.kvrpcpb.PessimisticRollbackRequest;
import kvproto.kvrpcpb.PessimisticRollbackResponse;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.PrewriteResponse;
import kvproto.kvrpcpb.PrimaryMismatch;
import kvproto.kvrpcpb.ResolveLockRequest;
import kvproto.kvrpcpb.ResolveLockResponse;
import kvproto.kvrpcpb.ScanRequest;
import kvproto.kvrpcpb.ScanResponse;
import kvproto.kvrpcpb.TxnHeartBeatRequest;
import kvproto.kvrpcpb.TxnHeartBeatResponse;
import kvproto.kvrpcpb.WriteConflict;
import org.junit.jupiter.api.Test;

final class TransactionTest {
  private static final TxnConfig CONFIG = TxnConfig.DEFAULT.withTimeout(Duration.ofSeconds(10));
  private static final long BOUND = 77;
  private static final KeyError TOO_LARGE =
      KeyError.newBuilder().setAbort("the answer would be too large").build();

  private final ScriptedCluster cluster = new ScriptedCluster();

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static <R> Reply<R> reply(R message) {
    return new Reply.Response<>(message);
  }

  private static Reply<?> successReply(Object request) {
    return switch (request) {
      case PrewriteRequest one when one.getTryOnePc() ->
          reply(PrewriteResponse.newBuilder().setOnePcCommitTs(BOUND).build());
      case PrewriteRequest one ->
          reply(
              PrewriteResponse.newBuilder()
                  .setMinCommitTs(one.getUseAsyncCommit() ? BOUND + one.getMutationsCount() : 0)
                  .build());
      case CommitRequest _ -> reply(CommitResponse.getDefaultInstance());
      case BatchRollbackRequest _ -> reply(BatchRollbackResponse.getDefaultInstance());
      case GetRequest _ -> reply(GetResponse.newBuilder().setNotFound(true).build());
      case TxnHeartBeatRequest _ -> reply(TxnHeartBeatResponse.getDefaultInstance());
      case PessimisticLockRequest _ -> ScriptedCluster.success(request);
      case PessimisticRollbackRequest _ -> reply(PessimisticRollbackResponse.getDefaultInstance());
      default -> throw new AssertionError("not expected: " + request);
    };
  }

  private Transaction writing(TxnConfig config, String... keys) {
    var transaction = cluster.client(config).begin();
    for (var key : keys) {
      transaction.put(bytes(key), bytes("v"));
    }
    return transaction;
  }

  @Test
  void keysOfOneRegionAreCommittedByOneRequest() {
    cluster.respondWith(TransactionTest::successReply);
    assertThat(writing(CONFIG, "a", "b").commit()).isEqualTo(new CommitOutcome.Committed(BOUND));
    assertThat(cluster.requests(PrewriteRequest.class)).hasSize(1);
    assertThat(cluster.requests(CommitRequest.class)).isEmpty();
  }

  @Test
  void writeOnlyTransactionStartsAtCommit() {
    cluster.respondWith(TransactionTest::successReply);
    var transaction = writing(CONFIG, "a");
    long before = cluster.timestamp().orElseThrow();
    transaction.commit();
    assertThat(cluster.requests(PrewriteRequest.class))
        .allSatisfy(one -> {
          assertThat(one.getStartVersion()).isGreaterThan(before);
          assertThat(one.getMinCommitTs()).isEqualTo(one.getStartVersion() + 1);
        });
  }

  @Test
  void asyncCommitUsesTheHighestMinCommitTsAndItsPrimaryListsSecondaries() {
    cluster.respondWith(TransactionTest::successReply);
    assertThat(writing(CONFIG, "a", "x", "y").commit())
        .isEqualTo(new CommitOutcome.Committed(BOUND + 2));
    assertThat(cluster.requests(PrewriteRequest.class))
        .extracting(PrewriteRequest::getSecondariesList)
        .satisfiesExactlyInAnyOrder(
            first -> assertThat(first).containsExactly(bytes("x"), bytes("y")),
            second -> assertThat(second).isEmpty());
  }

  @Test
  void aConflictRollsTheTransactionBack() {
    var conflict =
        KeyError.newBuilder().setConflict(WriteConflict.newBuilder().setKey(bytes("x"))).build();
    cluster.respondWith(request ->
        request instanceof PrewriteRequest one && one.getMutations(0).getKey().equals(bytes("x"))
            ? reply(PrewriteResponse.newBuilder().addErrors(conflict).build())
            : successReply(request));
    var transaction = writing(CONFIG, "a", "x");
    transaction.get(bytes("b"));
    assertThat(transaction.commit())
        .isEqualTo(new CommitOutcome.RolledBack("write conflict on key x with a newer commit"));
    assertThat(cluster.requests(BatchRollbackRequest.class)).hasSize(2);
  }

  @Test
  void writeOnlyTransactionRestartsAfterAWriteConflict() {
    cluster.dropsDelayedTasks = true;
    var conflict =
        KeyError.newBuilder().setConflict(WriteConflict.newBuilder().setKey(bytes("a"))).build();
    cluster.respondWith(request ->
        request instanceof PrewriteRequest && cluster.requests(PrewriteRequest.class).size() < 3
            ? reply(PrewriteResponse.newBuilder().addErrors(conflict).build())
            : successReply(request));
    var transaction = writing(CONFIG, "a");
    assertThat(transaction.commit()).isEqualTo(new CommitOutcome.Committed(BOUND));
    assertThat(cluster.requests(PrewriteRequest.class))
        .extracting(PrewriteRequest::getStartVersion)
        .doesNotHaveDuplicates()
        .isSorted()
        .endsWith(transaction.startTs());
  }

  /// The first request may have committed, and GC may have removed that version since.
  @Test
  void conflictBelowTheSafePointLeavesTheOutcomeUnknown() {
    var conflict =
        KeyError.newBuilder().setConflict(WriteConflict.newBuilder().setKey(bytes("a"))).build();
    cluster.respondWith(request -> {
      if (!(request instanceof PrewriteRequest)) {
        return successReply(request);
      }
      if (cluster.requests(PrewriteRequest.class).size() < 5) {
        return new Reply.NoResponse<>();
      }
      cluster.safePoint = -1;
      return reply(PrewriteResponse.newBuilder().addErrors(conflict).build());
    });
    var patient = TxnConfig.DEFAULT.withTimeout(Duration.ofMinutes(1));
    assertThat(writing(patient, "a").commit()).isInstanceOf(CommitOutcome.Undetermined.class);
    assertThat(cluster.requests(PrewriteRequest.class)).hasSize(5);
  }

  @Test
  void repeatedWriteConflictsEndInARollback() {
    cluster.dropsDelayedTasks = true;
    var conflict =
        KeyError.newBuilder().setConflict(WriteConflict.newBuilder().setKey(bytes("a"))).build();
    cluster.respondWith(request ->
        request instanceof PrewriteRequest
            ? reply(PrewriteResponse.newBuilder().addErrors(conflict).build())
            : successReply(request));
    assertThat(writing(CONFIG, "a").commit())
        .isEqualTo(new CommitOutcome.RolledBack("write conflict on key a with a newer commit"));
  }

  @Test
  void outcomeIsUnknownIfTheDecidingResponseIsLost() {
    cluster.respondWith(_ -> new Reply.NoResponse<>());
    assertThat(writing(CONFIG, "a").commit()).isInstanceOf(CommitOutcome.Undetermined.class);
    cluster.respondWith(request ->
        request instanceof CommitRequest ? new Reply.NoResponse<>() : successReply(request));
    assertThat(writing(CONFIG.withTwoPhaseCommit(), "a").commit())
        .isInstanceOf(CommitOutcome.Undetermined.class);
  }

  @Test
  void outcomeIsUnknownIfTheDecidingRequestIsInterrupted() {
    for (var decisive : List.of(PrewriteRequest.class, CommitRequest.class)) {
      cluster.respondWith(request -> {
        if (decisive.isInstance(request)) {
          throw new CairnException(ErrorCode.REQUEST_FAILED, "interrupted");
        }
        return successReply(request);
      });
      var config = decisive == PrewriteRequest.class ? CONFIG : CONFIG.withTwoPhaseCommit();
      assertThat(writing(config, "a").commit()).isInstanceOf(CommitOutcome.Undetermined.class);
      assertThat(cluster.requests(BatchRollbackRequest.class)).isEmpty();
    }
  }

  @Test
  void lateTimestampDoesNotStartAnAbortedTransaction() {
    cluster.isInterrupted = true;
    assertThat(writing(CONFIG, "a").commit()).isInstanceOf(CommitOutcome.RolledBack.class);
    assertThatThrownBy(() -> cluster.abandonedRequests.apply(BOUND))
        .isInstanceOf(CairnException.class);
  }

  @Test
  void unsentTransactionIsReportedAsRolledBack() {
    cluster.respondWith(request ->
        request instanceof CommitRequest ? new Reply.NotSent<>() : successReply(request));
    assertThat(writing(CONFIG.withTwoPhaseCommit(), "a").commit())
        .isInstanceOfSatisfying(
            CommitOutcome.RolledBack.class,
            outcome -> assertThat(outcome.why()).contains("store 1 is unreachable"));
  }

  @Test
  void maxCommitTsIsSetAndFallbackWaitsForEveryMinCommitTs() {
    long future = cluster.timestamp().orElseThrow() + Timestamps.ofMillis(500L);
    cluster.respondWith(request ->
        request instanceof PrewriteRequest one
            ? reply(
                PrewriteResponse.newBuilder()
                    .setMinCommitTs(one.getMutations(0).getKey().equals(bytes("a")) ? 0 : future)
                    .build())
            : successReply(request));
    assertThat(writing(CONFIG, "a", "x").commit())
        .isInstanceOfSatisfying(
            CommitOutcome.Committed.class,
            outcome -> assertThat(outcome.commitTs()).isGreaterThanOrEqualTo(future));
    assertThat(cluster.requests(PrewriteRequest.class))
        .allSatisfy(one ->
            assertThat(one.getMaxCommitTs() - one.getStartVersion())
                .isEqualTo(Timestamps.ofMillis(one.getLockTtl())));
  }

  @Test
  void expiredCommitTsIsRetriedWithANewTimestamp() {
    var expired =
        KeyError.newBuilder().setCommitTsExpired(CommitTsExpired.getDefaultInstance()).build();
    cluster.respondWith(request ->
        request instanceof CommitRequest && cluster.requests(CommitRequest.class).size() == 1
            ? reply(CommitResponse.newBuilder().setError(expired).build())
            : successReply(request));
    var outcome = writing(CONFIG.withTwoPhaseCommit(), "a").commit();
    var commits = cluster.requests(CommitRequest.class);
    assertThat(commits.get(1).getCommitVersion()).isGreaterThan(commits.get(0).getCommitVersion());
    assertThat(outcome).isEqualTo(new CommitOutcome.Committed(commits.get(1).getCommitVersion()));
  }

  @Test
  void aRequestFollowsARegionThatHasChanged() {
    var changed = Error.newBuilder().setEpochNotMatch(EpochNotMatch.getDefaultInstance()).build();
    cluster.respondWith(request ->
        cluster.requests(GetRequest.class).size() == 1
            ? reply(GetResponse.newBuilder().setRegionError(changed).build())
            : successReply(request));
    assertThat(cluster.client(CONFIG).begin().get(bytes("a"))).isEmpty();
    assertThat(cluster.requests(GetRequest.class)).hasSize(2);
  }

  @Test
  void readBypassesALockThatCommitsLater() {
    var lock = LockInfo.newBuilder().setKey(bytes("a")).setPrimaryLock(bytes("x"));
    var locked = KeyError.newBuilder().setLocked(lock.setLockVersion(5).setLockTtl(1)).build();
    cluster.respondWith(request ->
        switch (request) {
          case GetRequest one when one.getContext().getResolvedLocksList().contains(5L) ->
              reply(GetResponse.newBuilder().setValue(bytes("old")).build());
          case GetRequest _ -> reply(GetResponse.newBuilder().setError(locked).build());
          case CheckTxnStatusRequest _ ->
              reply(
                  CheckTxnStatusResponse.newBuilder()
                      .setLockTtl(1)
                      .setAction(Action.MinCommitTSPushed)
                      .build());
          default -> successReply(request);
        });
    assertThat(cluster.client(CONFIG).begin().get(bytes("a"))).contains(bytes("old"));
  }

  @Test
  void readBlockedByALockTimesOut() {
    var lock = LockInfo.newBuilder().setPrimaryLock(bytes("a")).setKey(bytes("a"));
    var locked = KeyError.newBuilder().setLocked(lock.setLockVersion(5)).build();
    cluster.respondWith(request -> {
      cluster.pause(Duration.ofMillis(10));
      return switch (request) {
        case GetRequest _ -> reply(GetResponse.newBuilder().setError(locked).build());
        case CheckTxnStatusRequest _ -> reply(CheckTxnStatusResponse.getDefaultInstance());
        case ResolveLockRequest _ -> reply(ResolveLockResponse.getDefaultInstance());
        default -> successReply(request);
      };
    });
    var transaction = cluster.client(CONFIG).begin();
    assertThatThrownBy(() -> transaction.get(bytes("a"))).isInstanceOf(CairnException.class);
  }

  @Test
  void lockWithZeroTtlIsNotTreatedAsRolledBack() {
    var primary = LockInfo.newBuilder().setPrimaryLock(bytes("a")).setKey(bytes("a"));
    primary.setLockVersion(5).setUseAsyncCommit(true).setMinCommitTs(BOUND);
    var locked = KeyError.newBuilder().setLocked(primary).build();
    cluster.respondWith(request ->
        switch (request) {
          case GetRequest one when one.getContext().getCommittedLocksList().contains(5L) ->
              reply(GetResponse.newBuilder().setValue(bytes("new")).build());
          case GetRequest _ -> reply(GetResponse.newBuilder().setError(locked).build());
          case CheckTxnStatusRequest _ ->
              reply(CheckTxnStatusResponse.newBuilder().setLockInfo(primary).build());
          case ResolveLockRequest _ -> reply(ResolveLockResponse.getDefaultInstance());
          default -> successReply(request);
        });
    assertThat(cluster.client(CONFIG).begin().get(bytes("a"))).contains(bytes("new"));
    assertThat(cluster.requests(ResolveLockRequest.class))
        .extracting(ResolveLockRequest::getCommitVersion)
        .containsExactly(BOUND);
  }

  @Test
  void pessimisticLockWithAFormerPrimaryIsReleased() {
    var left = LockInfo.newBuilder().setPrimaryLock(bytes("x")).setKey(bytes("a"));
    left.setLockVersion(5).setLockType(Op.PessimisticLock).setLockTtl(1_000_000);
    var mismatch = KeyError.newBuilder().setPrimaryMismatch(PrimaryMismatch.getDefaultInstance());
    var transaction = cluster.client(CONFIG).begin();
    cluster.respondWith(request ->
        switch (request) {
          case PessimisticLockRequest _
              when cluster.requests(PessimisticRollbackRequest.class).isEmpty() ->
              reply(
                  PessimisticLockResponse.newBuilder()
                      .addErrors(KeyError.newBuilder().setLocked(left))
                      .build());
          case PessimisticLockRequest _ -> locked();
          case CheckTxnStatusRequest _ ->
              reply(CheckTxnStatusResponse.newBuilder().setError(mismatch).build());
          default -> successReply(request);
        });
    assertThat(transaction.lock(List.of(bytes("a")))).isInstanceOf(LockOutcome.Locked.class);
  }

  private static Reply<?> locked() {
    return reply(
        PessimisticLockResponse.newBuilder()
            .addValues(ByteString.EMPTY)
            .addNotFounds(true)
            .build());
  }

  @Test
  void heartbeatsSurviveAnOutageAndStopAtTheMaximumAge() {
    var transaction = cluster.client(CONFIG).begin();
    cluster.respondWith(request ->
        switch (request) {
          case PessimisticLockRequest _ -> locked();
          case TxnHeartBeatRequest _ when cluster.requests(TxnHeartBeatRequest.class).size() < 5 ->
              new Reply.NoResponse<>();
          default -> successReply(request);
        });
    transaction.lock(List.of(bytes("a")));
    var beats = cluster.requests(TxnHeartBeatRequest.class);
    assertThat(beats.getLast().getAdviseLockTtl())
        .isBetween(Duration.ofMinutes(59).toMillis(), Duration.ofMinutes(61).toMillis());
  }

  @Test
  void snapshotBelowTheSafePointFails() {
    cluster.respondWith(request ->
        request instanceof ScanRequest
            ? reply(ScanResponse.getDefaultInstance())
            : successReply(request));
    var client = cluster.client(CONFIG);
    var transaction = client.begin();
    cluster.safePoint = transaction.startTs();
    cluster.pause(Duration.ofMinutes(11));
    assertThat(transaction.get(bytes("a"))).isEmpty();
    cluster.safePoint++;
    for (var old : List.of(client.at(transaction.startTs()), client.at(1))) {
      assertThatThrownBy(() -> old.get(bytes("a"))).hasMessageContaining("gc-life-time");
      assertThatThrownBy(() -> old.scan(ByteString.EMPTY, ByteString.EMPTY, 9))
          .hasMessageContaining("gc-life-time");
    }
    assertThatThrownBy(() -> transaction.get(bytes("a"))).hasMessageContaining("gc-life-time");
    transaction.put(bytes("a"), bytes("v"));
    assertThat(transaction.commit())
        .isInstanceOfSatisfying(
            CommitOutcome.RolledBack.class,
            outcome -> assertThat(outcome.why()).contains("gc-life-time"));
    assertThat(client.begin().get(bytes("a"))).isEmpty();
  }

  @Test
  void severalKeysAreReadWithOneRequestForEachRegion() {
    var locked =
        KeyError.newBuilder()
            .setLocked(LockInfo.newBuilder().setKey(bytes("y")).setLockVersion(5).setLockTtl(1))
            .build();
    cluster.respondWith(request ->
        switch (request) {
          case BatchGetRequest one when one.getKeys(0).equals(bytes("a")) ->
              reply(BatchGetResponse.newBuilder().addPairs(pair("b")).build());
          case BatchGetRequest one when one.getContext().getCommittedLocksList().contains(5L) ->
              reply(BatchGetResponse.newBuilder().addPairs(pair("y")).build());
          case BatchGetRequest _ ->
              reply(
                  BatchGetResponse.newBuilder()
                      .addPairs(KvPair.newBuilder().setError(locked))
                      .build());
          case CheckTxnStatusRequest _ ->
              reply(CheckTxnStatusResponse.newBuilder().setCommitVersion(6).build());
          case ResolveLockRequest _ -> reply(ResolveLockResponse.getDefaultInstance());
          default -> successReply(request);
        });
    var transaction = writing(CONFIG, "c");
    assertThat(transaction.getAll(List.of(bytes("a"), bytes("b"), bytes("c"), bytes("y"))))
        .containsOnlyKeys(bytes("b"), bytes("c"), bytes("y"));
    assertThat(cluster.requests(BatchGetRequest.class))
        .extracting(BatchGetRequest::getKeysCount)
        .containsExactly(2, 1, 1);
  }

  @Test
  void batchGetIsSplitWhenTheResponseIsTooLarge() {
    cluster.respondWith(request -> {
      var keys = ((BatchGetRequest) request).getKeysList();
      var response = BatchGetResponse.newBuilder();
      return keys.size() > 1
          ? reply(response.setError(TOO_LARGE).build())
          : reply(response.addPairs(pair(keys.getFirst().toStringUtf8())).build());
    });
    assertThat(cluster.client(CONFIG).begin().getAll(List.of(bytes("a"), bytes("b"), bytes("c"))))
        .containsOnlyKeys(bytes("a"), bytes("b"), bytes("c"));
  }

  @Test
  void aRangeIsDeletedRegionAfterRegion() {
    cluster.respondWith(_ -> reply(DeleteRangeResponse.getDefaultInstance()));
    cluster.client(CONFIG).deleteRange(bytes("b"), bytes("y"));
    assertThat(cluster.requests(DeleteRangeRequest.class))
        .extracting(DeleteRangeRequest::getStartKey, DeleteRangeRequest::getEndKey)
        .containsExactly(tuple(bytes("b"), bytes("m")), tuple(bytes("m"), bytes("y")));
  }

  @Test
  void scanPageGrowsOnSuccessAndShrinksOnRejection() {
    cluster.respondWith(request -> {
      int limit = ((ScanRequest) request).getLimit();
      var response = ScanResponse.newBuilder();
      return limit > 1024
          ? reply(response.setError(TOO_LARGE).build())
          : reply(response.addAllPairs(Collections.nCopies(limit, pair("b"))).build());
    });
    cluster.client(CONFIG).begin().scan(ByteString.EMPTY, ByteString.EMPTY, 2500);
    assertThat(cluster.requests(ScanRequest.class))
        .extracting(ScanRequest::getLimit)
        .containsExactly(2500, 312, 1248, 156, 624, 1408, 176, 704, 528);
    assertThatThrownBy(
            () -> {
              cluster.respondWith(
                  _ -> reply(ScanResponse.newBuilder().setError(TOO_LARGE).build()));
              cluster.client(CONFIG).begin().scan(ByteString.EMPTY, ByteString.EMPTY, 100);
            })
        .hasMessageContaining("the answer would be too large");
  }

  @Test
  void scanMergesBufferedWritesWithinItsLimit() {
    cluster.respondWith(request ->
        reply(
            ((ScanRequest) request).getStartKey().isEmpty()
                ? ScanResponse.newBuilder().addPairs(pair("b")).addPairs(pair("d")).build()
                : ScanResponse.newBuilder().addPairs(pair("p")).addPairs(pair("q")).build()));
    var transaction = writing(CONFIG, "c", "z");
    transaction.delete(bytes("b"));
    assertThat(transaction.scan(ByteString.EMPTY, ByteString.EMPTY, 3))
        .extracting(pair -> pair.getKey().toStringUtf8())
        .containsExactly("c", "d", "p");
    assertThat(transaction.scan(ByteString.EMPTY, ByteString.EMPTY, 100))
        .extracting(pair -> pair.getKey().toStringUtf8())
        .containsExactly("c", "d", "p", "q", "z");
  }

  private static KvPair pair(String key) {
    return KvPair.newBuilder().setKey(bytes(key)).setValue(bytes("v")).build();
  }

  @Test
  void anAbortAfterALostAttemptLeavesTheOutcomeUnknown() {
    var abort = KeyError.newBuilder().setAbort("below the GC safe point").build();
    cluster.respondWith(_ ->
        cluster.requests(PrewriteRequest.class).size() == 1
            ? new Reply.NoResponse<>()
            : reply(PrewriteResponse.newBuilder().addErrors(abort).build()));
    assertThat(writing(CONFIG, "a").commit()).isInstanceOf(CommitOutcome.Undetermined.class);

    cluster.respondWith(request -> {
      if (!(request instanceof CommitRequest)) {
        return successReply(request);
      }
      return cluster.requests(CommitRequest.class).size() == 1
          ? new Reply.NoResponse<>()
          : reply(CommitResponse.newBuilder().setError(abort).build());
    });
    assertThat(writing(CONFIG.withTwoPhaseCommit(), "a").commit())
        .isInstanceOf(CommitOutcome.Undetermined.class);
    assertThat(cluster.requests(BatchRollbackRequest.class)).isEmpty();
  }
}
