package dev.cairn.mvcc;

import static kvproto.kvrpcpb.Assertion.Exist;
import static kvproto.kvrpcpb.Assertion.NotExist;
import static kvproto.kvrpcpb.AssertionLevel.Fast;
import static kvproto.kvrpcpb.AssertionLevel.Strict;
import static kvproto.kvrpcpb.PrewriteRequest.PessimisticAction.DO_CONSTRAINT_CHECK;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.mvcc.record.LastChange;
import kvproto.kvrpcpb.Op;
import kvproto.kvrpcpb.PrewriteRequest.ForUpdateTSConstraint;
import org.junit.jupiter.api.Test;

/// The checks and writes of prewrite.
final class PrewriteTest {
  private final SingleRegionStore region = new SingleRegionStore();

  @Test
  void prewriteIsIdempotent() {
    var txn = region.txn(10).prewrites("a", "1").prewrites();
    txn.commitsAt(20).commitsAt(20);
    assertThat(region.historyOf("a")).isEqualTo("20 PUT of 10");
  }

  @Test
  void conflictingLockFailsThePrewriteWithoutWrites() {
    region.txn(10).prewrites("b", "1", "d", "1");
    var later = region.txn(20).put("a", "2").put("b", "2").put("c", "2").put("d", "2");
    assertThat(later.prewriteError()).isEqualTo("locked by 10, locked by 10");
    assertThat(region.lockOn("a")).isNull();
    assertThat(region.lockOn("c")).isNull();
  }

  @Test
  void aCommitSinceTheStartIsAConflict() {
    region.txn(15).prewrites("a", "1").commitsAt(20);
    assertThat(region.txn(10).put("a", "2").prewriteError())
        .isEqualTo("Optimistic conflict with 15@20");
    region.txn(20).prewrites("a", "2");
  }

  @Test
  void aRollbackSinceTheStartIsAConflictToo() {
    region.txn(20).prewrites("a", "1").rollsBack();
    assertThat(region.txn(10).put("a", "2").prewriteError())
        .isEqualTo("Optimistic conflict with 20@20");
  }

  @Test
  void aLatePrewriteAfterTheRollbackIsRefused() {
    region.txn(10).put("a", "1").rollsBack();
    assertThat(region.txn(10).put("a", "1").prewriteError())
        .isEqualTo("SelfRolledBack conflict with 10@10");
  }

  @Test
  void aLatePrewriteAfterTheCommitSucceedsAndChangesNothing() {
    var txn = region.txn(10).prewrites("a", "1").commitsAt(20);
    txn.prewrites();
    assertThat(region.lockOn("a")).isNull();
    region.txn(30).prewrites("a", "2");
    txn.prewrites();
    assertThat(region.requireLock("a").startTs()).isEqualTo(30);
  }

  @Test
  void aLatePrewriteIsNoticedEvenIfNoConstraintsAreChecked() {
    var skipping = region.txn(10).with(one -> one.setSkipConstraintCheck(true));
    skipping.prewrites("a", "1").commitsAt(20).prewrites();
    var pessimistic = region.txn(30).forUpdate(30);
    pessimistic.prewrites("a", "2").commitsAt(40).prewrites();
    assertThat(region.lockOn("a")).isNull();
    assertThat(region.txn(50).forUpdate(50).put("a", "3").rollsBack().prewriteError())
        .isEqualTo("SelfRolledBack conflict with 50@50");
  }

  @Test
  void insertFailsOnAnExistingKey() {
    region.txn(10).prewrites("a", "1").commitsAt(20);
    region.txn(21).lock("a").prewrites().commitsAt(25);
    assertThat(region.txn(30).insert("a", "2").prewriteError()).isEqualTo("a exists");
    assertThat(region.txn(30).mustNotExist("a").prewriteError()).isEqualTo("a exists");
    region.txn(40).delete("a").prewrites().commitsAt(50);
    region.txn(60).mustNotExist("a").prewrites();
    assertThat(region.lockOn("a")).isNull();
    region.txn(60).insert("a", "2").prewrites().commitsAt(70);
    region.readAt(70).finds("a", "2");
  }

  @Test
  void failedAssertionReportsTheExistingVersion() {
    region.txn(10).prewrites("a", "1").commitsAt(20);
    var strict = region.txn(30).with(one -> one.setAssertionLevel(Strict));
    assertThat(strict.put("a", "2").withAssertion(NotExist).prewriteError())
        .isEqualTo("not NotExist: 10@20");
    var other = region.txn(31).with(one -> one.setAssertionLevel(Fast));
    assertThat(other.put("b", "2").withAssertion(Exist).prewriteError())
        .isEqualTo("not Exist: 0@0");
    region.txn(32).put("a", "2").withAssertion(NotExist).prewrites();
  }

  @Test
  void otherErrorsTakePrecedenceOverAFailedAssertion() {
    region.txn(30).prewrites("b", "1").commitsAt(40);
    var txn = region.txn(20).with(one -> one.setAssertionLevel(Strict));
    assertThat(txn.put("a", "1").withAssertion(Exist).put("b", "1").prewriteError())
        .isEqualTo("Optimistic conflict with 30@40");
    // A pessimistic prewrite skips the conflict check, unless its assertion fails.
    var pessimistic =
        region.txn(20).forUpdate(20).with(one -> one.setAssertionLevel(Strict)).put("b", "1");
    assertThat(pessimistic.withAssertion(NotExist).prewriteError())
        .isEqualTo("PessimisticLockNotFound");
  }

  @Test
  void longValuesAreStoredSeparatelyAndRemovedOnRollback() {
    var big = "x".repeat(256);
    region.txn(10).prewrites("a", big).commitsAt(20);
    region.readAt(20).finds("a", big);
    region.txn(30).prewrites("a", big + big).rollsBack();
    assertThat(region.kv.engine.statistics().get("estimated_keys.default")).isEqualTo(1);
  }

  @Test
  void prewriteReplacesAPessimisticLock() {
    var txn = region.txn(10).locks("a").forUpdate(15);
    txn.putLocked("a", "1").prewrites();
    assertThat(region.requireLock("a").forUpdateTs()).isEqualTo(15);
    assertThat(region.requireLock("a").isPessimistic()).isFalse();
    txn.commitsAt(20);
    region.readAt(20).finds("a", "1");
  }

  @Test
  void prewriteKeepsTheRaisedTtlAndMinCommitTs() {
    var txn = region.txn(10).locks("a");
    txn.heartbeat("a", 5_000);
    txn.putLocked("a", "1").with(one -> one.setLockTtl(3_000)).prewrites();
    assertThat(region.requireLock("a").ttlMillis()).isEqualTo(5_000);
  }

  @Test
  void lostPessimisticLockIsAmendedWithoutAConflict() {
    region.txn(5).prewrites("a", "0", "b", "0").commitsAt(9);
    region.txn(10).forUpdate(10).putLocked("a", "1").prewrites().commitsAt(20);
    region.readAt(20).finds("a", "1");
    region.txn(12).prewrites("b", "1").commitsAt(13);
    assertThat(region.txn(10).forUpdate(15).putLocked("b", "2").prewriteError())
        .isEqualTo("PessimisticLockNotFound");
  }

  @Test
  void pessimisticLockHeldByAnotherTransactionIsNotFound() {
    region.txn(12).locks("a");
    assertThat(region.txn(10).forUpdate(10).putLocked("a", "1").prewriteError())
        .isEqualTo("PessimisticLockNotFound");
  }

  @Test
  void pessimisticLockWithAnUnexpectedForUpdateTsIsNotFound() {
    var txn = region.txn(10).forUpdate(15).locks("a").putLocked("a", "1");
    txn.with(one -> one.addForUpdateTsConstraints(expected(14)));
    assertThat(txn.prewriteError()).isEqualTo("PessimisticLockNotFound");
    txn.with(one -> one.clearForUpdateTsConstraints().addForUpdateTsConstraints(expected(15)));
    txn.prewrites();
  }

  private static ForUpdateTSConstraint expected(long timestamp) {
    return ForUpdateTSConstraint.newBuilder().setExpectedForUpdateTs(timestamp).build();
  }

  @Test
  void optimisticPrewriteOnAPessimisticLockFails() {
    region.txn(10).locks("a");
    assertThat(region.txn(10).put("a", "1").prewriteError()).isEqualTo("LockTypeNotMatch");
  }

  @Test
  void keysThatWereNotLockedAreCheckedIfAsked() {
    region.txn(12).prewrites("a", "1").commitsAt(13);
    var txn = region.txn(10).forUpdate(20).insert("a", "2").withAction(DO_CONSTRAINT_CHECK);
    assertThat(txn.prewriteError()).isEqualTo("LazyUniquenessCheck conflict with 12@13");
    region.txn(10).forUpdate(20).prewrites("a", "2");
  }

  @Test
  void aRepeatedRequestChecksKeysThatWereNotLocked() {
    region.txn(25).prewrites("a", "1").commitsAt(30);
    var txn = region.txn(10).forUpdate(20).put("a", "2");
    txn.with(one -> one.getContextBuilder().setIsRetryRequest(true));
    assertThat(txn.prewriteError()).isEqualTo("PessimisticLockNotFound");
    // Rollbacks after the lock are not a conflict.
    region.txn(40).prewrites("b", "1").rollsBack();
    var other = region.txn(35).forUpdate(35).put("b", "2");
    other.with(one -> one.getContextBuilder().setIsRetryRequest(true)).prewrites();
  }

  @Test
  void lockOnANonPessimisticKeyIsReportedWithZeroTtl() {
    region.txn(10).with(one -> one.setLockTtl(3_000)).prewrites("a", "1");
    var error = region.txn(20).forUpdate(20).put("a", "2").prewrite().getErrors(0);
    assertThat(error.getLocked().getLockTtl()).isZero();
  }

  @Test
  void lockOnlyRecordsStoreTheLastChange() {
    region.txn(10).prewrites("a", "1").commitsAt(20);
    region.txn(30).lock("a").prewrites();
    assertThat(region.requireLock("a").lastChange()).isEqualTo(new LastChange(20, 1));
    region.txn(30).rollsBack("a");
    region.txn(40).lock("a").lock("b").prewrites();
    assertThat(region.requireLock("a").lastChange()).isEqualTo(new LastChange(20, 2));
    assertThat(region.requireLock("b").lastChange()).isEqualTo(LastChange.NONE);
    region.txn(40).commitsAt(50, "a", "b");
    region.txn(60).forUpdate(60).lock("a").withAction(DO_CONSTRAINT_CHECK).prewrites();
    assertThat(region.requireLock("a").lastChange()).isEqualTo(new LastChange(20, 3));
  }

  @Test
  void invalidPrewriteIsRejected() {
    assertThat(region.txn(10).with(one -> one.clearPrimaryLock()).prewriteError())
        .contains("primary");
    assertThat(region.txn(10).put("a", "1").put("a", "2").prewriteError())
        .contains("duplicate key");
    assertThat(region.txn(10).forUpdate(10).mustNotExist("a").prewriteError())
        .contains("pessimistic");
    for (var op : new Op[] {Op.Rollback, Op.PessimisticLock, Op.SharedLock}) {
      assertThat(region.txn(10).write(op, "a", "").prewriteError()).contains("mutation type " + op);
    }
    assertThat(region.lockOn("a")).isNull();
  }
}
