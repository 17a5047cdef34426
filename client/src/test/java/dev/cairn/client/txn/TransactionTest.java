package dev.cairn.client.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.ByteString;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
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
  private static final TxnConfig CONFIG = TxnConfig.DEFAULT.withPatience(Duration.ofSeconds(10));
  private static final long BOUND = 77;
  private static final KeyError TOO_LARGE =
      KeyError.newBuilder().setAbort("the answer would be too large").build();

  private final ScriptedCluster cluster = new ScriptedCluster();

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static <R> Reply<R> answer(R message) {
    return new Reply.Answered<>(message);
  }

  private static Reply<?> good(Object request) {
    return switch (request) {
      case PrewriteRequest one when one.getTryOnePc() ->
          answer(PrewriteResponse.newBuilder().setOnePcCommitTs(BOUND).build());
      case PrewriteRequest one ->
          answer(
              PrewriteResponse.newBuilder()
                  .setMinCommitTs(one.getUseAsyncCommit() ? BOUND + one.getMutationsCount() : 0)
                  .build());
      case CommitRequest _ -> answer(CommitResponse.getDefaultInstance());
      case BatchRollbackRequest _ -> answer(BatchRollbackResponse.getDefaultInstance());
      case GetRequest _ -> answer(GetResponse.newBuilder().setNotFound(true).build());
      case TxnHeartBeatRequest _ -> answer(TxnHeartBeatResponse.getDefaultInstance());
      case PessimisticRollbackRequest _ -> answer(PessimisticRollbackResponse.getDefaultInstance());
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
    cluster.answers(TransactionTest::good);
    assertThat(writing(CONFIG, "a", "b").commit()).isEqualTo(new CommitOutcome.Committed(BOUND));
    assertThat(cluster.asked(PrewriteRequest.class)).hasSize(1);
    assertThat(cluster.asked(CommitRequest.class)).isEmpty();
  }

  @Test
  void whatOnlyWritesBeginsWithItsCommit() {
    cluster.answers(TransactionTest::good);
    var transaction = writing(CONFIG, "a");
    long before = cluster.timestamp().orElseThrow();
    transaction.commit();
    assertThat(cluster.asked(PrewriteRequest.class))
        .allSatisfy(one -> {
          assertThat(one.getStartVersion()).isGreaterThan(before);
          assertThat(one.getMinCommitTs()).isEqualTo(one.getStartVersion() + 1);
        });
  }

  @Test
  void anAsynchronousCommitTakesTheLatestOfAllBoundsAndItsPrimaryNamesTheOthers() {
    cluster.answers(TransactionTest::good);
    assertThat(writing(CONFIG, "a", "x", "y").commit())
        .isEqualTo(new CommitOutcome.Committed(BOUND + 2));
    assertThat(cluster.asked(PrewriteRequest.class))
        .extracting(PrewriteRequest::getSecondariesList)
        .satisfiesExactlyInAnyOrder(
            first -> assertThat(first).containsExactly(bytes("x"), bytes("y")),
            second -> assertThat(second).isEmpty());
  }

  @Test
  void aConflictRollsTheTransactionBack() {
    var conflict =
        KeyError.newBuilder().setConflict(WriteConflict.newBuilder().setKey(bytes("x"))).build();
    cluster.answers(request ->
        request instanceof PrewriteRequest one && one.getMutations(0).getKey().equals(bytes("x"))
            ? answer(PrewriteResponse.newBuilder().addErrors(conflict).build())
            : good(request));
    var transaction = writing(CONFIG, "a", "x");
    transaction.get(bytes("b"));
    assertThat(transaction.commit())
        .isEqualTo(new CommitOutcome.RolledBack("write conflict on key x with a newer commit"));
    assertThat(cluster.asked(BatchRollbackRequest.class)).hasSize(2);
  }

  @Test
  void whatOnlyWritesBeginsAnewWhereSomebodyHasOvertakenIt() {
    var conflict =
        KeyError.newBuilder().setConflict(WriteConflict.newBuilder().setKey(bytes("a"))).build();
    cluster.answers(request ->
        request instanceof PrewriteRequest && cluster.asked(PrewriteRequest.class).size() < 3
            ? answer(PrewriteResponse.newBuilder().addErrors(conflict).build())
            : good(request));
    var transaction = writing(CONFIG, "a");
    assertThat(transaction.commit()).isEqualTo(new CommitOutcome.Committed(BOUND));
    assertThat(cluster.asked(PrewriteRequest.class))
        .extracting(PrewriteRequest::getStartVersion)
        .doesNotHaveDuplicates()
        .isSorted()
        .endsWith(transaction.startTs());
  }

  /// The first request may have committed, and GC may have removed that version since.
  @Test
  void aConflictSaysNothingOnceTheVersionsOfThatTimeMayBeGone() {
    var conflict =
        KeyError.newBuilder().setConflict(WriteConflict.newBuilder().setKey(bytes("a"))).build();
    cluster.answers(request -> {
      if (!(request instanceof PrewriteRequest)) {
        return good(request);
      }
      if (cluster.asked(PrewriteRequest.class).size() < 5) {
        return new Reply.Lost<>();
      }
      cluster.safePoint = -1;
      return answer(PrewriteResponse.newBuilder().addErrors(conflict).build());
    });
    var patient = TxnConfig.DEFAULT.withPatience(Duration.ofMinutes(1));
    assertThat(writing(patient, "a").commit()).isInstanceOf(CommitOutcome.Unknown.class);
    assertThat(cluster.asked(PrewriteRequest.class)).hasSize(5);
  }

  @Test
  void whatIsAlwaysOvertakenIsRolledBackInTheEnd() {
    var conflict =
        KeyError.newBuilder().setConflict(WriteConflict.newBuilder().setKey(bytes("a"))).build();
    cluster.answers(request ->
        request instanceof PrewriteRequest
            ? answer(PrewriteResponse.newBuilder().addErrors(conflict).build())
            : good(request));
    assertThat(writing(CONFIG, "a").commit())
        .isEqualTo(new CommitOutcome.RolledBack("write conflict on key a with a newer commit"));
  }

  @Test
  void theOutcomeIsOpenIfNoAnswerComesToWhatDecides() {
    cluster.answers(_ -> new Reply.Lost<>());
    assertThat(writing(CONFIG, "a").commit()).isInstanceOf(CommitOutcome.Unknown.class);
    cluster.answers(
        request -> request instanceof CommitRequest ? new Reply.Lost<>() : good(request));
    assertThat(writing(CONFIG.inTwoPhases(), "a").commit())
        .isInstanceOf(CommitOutcome.Unknown.class);
  }

  @Test
  void theOutcomeIsOpenIfAskingForWhatDecidesIsBrokenOff() {
    for (var decisive : List.of(PrewriteRequest.class, CommitRequest.class)) {
      cluster.answers(request -> {
        if (decisive.isInstance(request)) {
          throw new CairnException(ErrorCode.REQUEST_FAILED, "interrupted");
        }
        return good(request);
      });
      var config = decisive == PrewriteRequest.class ? CONFIG : CONFIG.inTwoPhases();
      assertThat(writing(config, "a").commit()).isInstanceOf(CommitOutcome.Unknown.class);
      assertThat(cluster.asked(BatchRollbackRequest.class)).isEmpty();
    }
  }

  @Test
  void whatWasGivenUpBeforeItsTimestampCameDoesNotBeginAfterwards() {
    cluster.isInterrupted = true;
    assertThat(writing(CONFIG, "a").commit()).isInstanceOf(CommitOutcome.RolledBack.class);
    assertThatThrownBy(() -> cluster.givenUp.apply(BOUND)).isInstanceOf(CairnException.class);
  }

  @Test
  void whatNeverReachedAStoreIsRolledBackAndToldSo() {
    cluster.answers(
        request -> request instanceof CommitRequest ? new Reply.NotSent<>() : good(request));
    assertThat(writing(CONFIG.inTwoPhases(), "a").commit())
        .isInstanceOfSatisfying(
            CommitOutcome.RolledBack.class,
            outcome -> assertThat(outcome.why()).contains("store 1 is unreachable"));
  }

  @Test
  void noStoreMayCommitInTheFutureAndThenAllStoresMustBeReadyForTheTimestamp() {
    long future = cluster.timestamp().orElseThrow() + (500L << LockResolver.COUNTER_BITS);
    cluster.answers(request ->
        request instanceof PrewriteRequest one
            ? answer(
                PrewriteResponse.newBuilder()
                    .setMinCommitTs(one.getMutations(0).getKey().equals(bytes("a")) ? 0 : future)
                    .build())
            : good(request));
    assertThat(writing(CONFIG, "a", "x").commit())
        .isInstanceOfSatisfying(
            CommitOutcome.Committed.class,
            outcome -> assertThat(outcome.commitTs()).isGreaterThanOrEqualTo(future));
    assertThat(cluster.asked(PrewriteRequest.class))
        .allSatisfy(one ->
            assertThat(one.getMaxCommitTs() - one.getStartVersion())
                .isEqualTo(one.getLockTtl() << LockResolver.COUNTER_BITS));
  }

  @Test
  void aCommitThatComesTooEarlyTakesANewTimestamp() {
    var expired =
        KeyError.newBuilder().setCommitTsExpired(CommitTsExpired.getDefaultInstance()).build();
    cluster.answers(request ->
        request instanceof CommitRequest && cluster.asked(CommitRequest.class).size() == 1
            ? answer(CommitResponse.newBuilder().setError(expired).build())
            : good(request));
    var outcome = writing(CONFIG.inTwoPhases(), "a").commit();
    var commits = cluster.asked(CommitRequest.class);
    assertThat(commits.get(1).getCommitVersion()).isGreaterThan(commits.get(0).getCommitVersion());
    assertThat(outcome).isEqualTo(new CommitOutcome.Committed(commits.get(1).getCommitVersion()));
  }

  @Test
  void aRequestFollowsARegionThatHasChanged() {
    var changed = Error.newBuilder().setEpochNotMatch(EpochNotMatch.getDefaultInstance()).build();
    cluster.answers(request ->
        cluster.asked(GetRequest.class).size() == 1
            ? answer(GetResponse.newBuilder().setRegionError(changed).build())
            : good(request));
    assertThat(cluster.client(CONFIG).begin().get(bytes("a"))).isEmpty();
    assertThat(cluster.asked(GetRequest.class)).hasSize(2);
  }

  @Test
  void aReaderPassesALockWhoseTransactionIsCommittedLater() {
    var lock = LockInfo.newBuilder().setKey(bytes("a")).setPrimaryLock(bytes("x"));
    var locked = KeyError.newBuilder().setLocked(lock.setLockVersion(5).setLockTtl(1)).build();
    cluster.answers(request ->
        switch (request) {
          case GetRequest one when one.getContext().getResolvedLocksList().contains(5L) ->
              answer(GetResponse.newBuilder().setValue(bytes("old")).build());
          case GetRequest _ -> answer(GetResponse.newBuilder().setError(locked).build());
          case CheckTxnStatusRequest _ ->
              answer(
                  CheckTxnStatusResponse.newBuilder()
                      .setLockTtl(1)
                      .setAction(Action.MinCommitTSPushed)
                      .build());
          default -> good(request);
        });
    assertThat(cluster.client(CONFIG).begin().get(bytes("a"))).contains(bytes("old"));
  }

  @Test
  void aLockThatCannotBePassedIsNotTriedForEver() {
    var lock = LockInfo.newBuilder().setPrimaryLock(bytes("a")).setKey(bytes("a"));
    var locked = KeyError.newBuilder().setLocked(lock.setLockVersion(5)).build();
    cluster.answers(request -> {
      cluster.pause(Duration.ofMillis(10));
      return switch (request) {
        case GetRequest _ -> answer(GetResponse.newBuilder().setError(locked).build());
        case CheckTxnStatusRequest _ -> answer(CheckTxnStatusResponse.getDefaultInstance());
        case ResolveLockRequest _ -> answer(ResolveLockResponse.getDefaultInstance());
        default -> good(request);
      };
    });
    var transaction = cluster.client(CONFIG).begin();
    assertThatThrownBy(() -> transaction.get(bytes("a"))).isInstanceOf(CairnException.class);
  }

  @Test
  void aLockWithoutTimeToLiveIsNoWordOfARollback() {
    var primary = LockInfo.newBuilder().setPrimaryLock(bytes("a")).setKey(bytes("a"));
    primary.setLockVersion(5).setUseAsyncCommit(true).setMinCommitTs(BOUND);
    var locked = KeyError.newBuilder().setLocked(primary).build();
    cluster.answers(request ->
        switch (request) {
          case GetRequest one when one.getContext().getCommittedLocksList().contains(5L) ->
              answer(GetResponse.newBuilder().setValue(bytes("new")).build());
          case GetRequest _ -> answer(GetResponse.newBuilder().setError(locked).build());
          case CheckTxnStatusRequest _ ->
              answer(CheckTxnStatusResponse.newBuilder().setLockInfo(primary).build());
          case ResolveLockRequest _ -> answer(ResolveLockResponse.getDefaultInstance());
          default -> good(request);
        });
    assertThat(cluster.client(CONFIG).begin().get(bytes("a"))).contains(bytes("new"));
    assertThat(cluster.asked(ResolveLockRequest.class))
        .extracting(ResolveLockRequest::getCommitVersion)
        .containsExactly(BOUND);
  }

  @Test
  void aPessimisticLockThatNamesAFormerPrimaryIsTakenAway() {
    var left = LockInfo.newBuilder().setPrimaryLock(bytes("x")).setKey(bytes("a"));
    left.setLockVersion(5).setLockType(Op.PessimisticLock).setLockTtl(1_000_000);
    var mismatch = KeyError.newBuilder().setPrimaryMismatch(PrimaryMismatch.getDefaultInstance());
    var transaction = cluster.client(CONFIG).begin();
    cluster.answers(request ->
        switch (request) {
          case PessimisticLockRequest _
              when cluster.asked(PessimisticRollbackRequest.class).isEmpty() ->
              answer(
                  PessimisticLockResponse.newBuilder()
                      .addErrors(KeyError.newBuilder().setLocked(left))
                      .build());
          case PessimisticLockRequest _ -> locked();
          case CheckTxnStatusRequest _ ->
              answer(CheckTxnStatusResponse.newBuilder().setError(mismatch).build());
          default -> good(request);
        });
    assertThat(transaction.lock(List.of(bytes("a")))).isInstanceOf(LockOutcome.Locked.class);
  }

  private static Reply<?> locked() {
    return answer(
        PessimisticLockResponse.newBuilder()
            .addValues(ByteString.EMPTY)
            .addNotFounds(true)
            .build());
  }

  @Test
  void locksAreKeptAliveAlsoAfterTheClusterWasAwayButNotForEver() {
    var transaction = cluster.client(CONFIG).begin();
    cluster.answers(request ->
        switch (request) {
          case PessimisticLockRequest _ -> locked();
          case TxnHeartBeatRequest _ when cluster.asked(TxnHeartBeatRequest.class).size() < 5 ->
              new Reply.Lost<>();
          default -> good(request);
        });
    transaction.lock(List.of(bytes("a")));
    var beats = cluster.asked(TxnHeartBeatRequest.class);
    assertThat(beats.getLast().getAdviseLockTtl())
        .isBetween(Duration.ofMinutes(59).toMillis(), Duration.ofMinutes(61).toMillis());
  }

  @Test
  void whatMayHaveLostVersionsIsNoSnapshot() {
    cluster.answers(request ->
        request instanceof ScanRequest ? answer(ScanResponse.getDefaultInstance()) : good(request));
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
    cluster.answers(request ->
        switch (request) {
          case BatchGetRequest one when one.getKeys(0).equals(bytes("a")) ->
              answer(BatchGetResponse.newBuilder().addPairs(pair("b")).build());
          case BatchGetRequest one when one.getContext().getCommittedLocksList().contains(5L) ->
              answer(BatchGetResponse.newBuilder().addPairs(pair("y")).build());
          case BatchGetRequest _ ->
              answer(
                  BatchGetResponse.newBuilder()
                      .addPairs(KvPair.newBuilder().setError(locked))
                      .build());
          case CheckTxnStatusRequest _ ->
              answer(CheckTxnStatusResponse.newBuilder().setCommitVersion(6).build());
          case ResolveLockRequest _ -> answer(ResolveLockResponse.getDefaultInstance());
          default -> good(request);
        });
    var transaction = writing(CONFIG, "c");
    assertThat(transaction.getAll(List.of(bytes("a"), bytes("b"), bytes("c"), bytes("y"))))
        .containsOnlyKeys(bytes("b"), bytes("c"), bytes("y"));
    assertThat(cluster.asked(BatchGetRequest.class))
        .extracting(BatchGetRequest::getKeysCount)
        .containsExactly(2, 1, 1);
  }

  @Test
  void whereAnAnswerWouldBeTooLargeFewerKeysAreReadAtOnce() {
    cluster.answers(request -> {
      var keys = ((BatchGetRequest) request).getKeysList();
      var answer = BatchGetResponse.newBuilder();
      return keys.size() > 1
          ? answer(answer.setError(TOO_LARGE).build())
          : answer(answer.addPairs(pair(keys.getFirst().toStringUtf8())).build());
    });
    assertThat(cluster.client(CONFIG).begin().getAll(List.of(bytes("a"), bytes("b"), bytes("c"))))
        .containsOnlyKeys(bytes("a"), bytes("b"), bytes("c"));
  }

  @Test
  void aRangeIsDeletedRegionAfterRegion() {
    cluster.answers(_ -> answer(DeleteRangeResponse.getDefaultInstance()));
    cluster.client(CONFIG).deleteRange(bytes("b"), bytes("y"));
    assertThat(cluster.asked(DeleteRangeRequest.class))
        .extracting(DeleteRangeRequest::getStartKey, DeleteRangeRequest::getEndKey)
        .containsExactly(tuple(bytes("b"), bytes("m")), tuple(bytes("m"), bytes("y")));
  }

  @Test
  void aScanAsksForMoreEachTimeAndForLessWhereThatIsRefused() {
    cluster.answers(request -> {
      int limit = ((ScanRequest) request).getLimit();
      var answer = ScanResponse.newBuilder();
      return limit > 1024
          ? answer(answer.setError(TOO_LARGE).build())
          : answer(answer.addAllPairs(Collections.nCopies(limit, pair("b"))).build());
    });
    cluster.client(CONFIG).begin().scan(ByteString.EMPTY, ByteString.EMPTY, 2500);
    assertThat(cluster.asked(ScanRequest.class))
        .extracting(ScanRequest::getLimit)
        .containsExactly(256, 512, 1024, 708);
    cluster.client(CONFIG).begin().scan(ByteString.EMPTY, ByteString.EMPTY, 4200);
    assertThat(cluster.asked(ScanRequest.class).stream().skip(4))
        .extracting(ScanRequest::getLimit)
        .containsExactly(256, 512, 1024, 2048, 256, 512, 1024, 616);
    assertThatThrownBy(
            () -> {
              cluster.answers(_ -> answer(ScanResponse.newBuilder().setError(TOO_LARGE).build()));
              cluster.client(CONFIG).begin().scan(ByteString.EMPTY, ByteString.EMPTY, 100);
            })
        .hasMessageContaining("the answer would be too large");
  }

  @Test
  void aScanShowsWhatTheTransactionHasWrittenAndNoMoreThanWasAskedFor() {
    cluster.answers(request ->
        answer(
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
    cluster.answers(_ ->
        cluster.asked(PrewriteRequest.class).size() == 1
            ? new Reply.Lost<>()
            : answer(PrewriteResponse.newBuilder().addErrors(abort).build()));
    assertThat(writing(CONFIG, "a").commit()).isInstanceOf(CommitOutcome.Unknown.class);

    cluster.answers(request -> {
      if (!(request instanceof CommitRequest)) {
        return good(request);
      }
      return cluster.asked(CommitRequest.class).size() == 1
          ? new Reply.Lost<>()
          : answer(CommitResponse.newBuilder().setError(abort).build());
    });
    assertThat(writing(CONFIG.inTwoPhases(), "a").commit())
        .isInstanceOf(CommitOutcome.Unknown.class);
    assertThat(cluster.asked(BatchRollbackRequest.class)).isEmpty();
  }
}
