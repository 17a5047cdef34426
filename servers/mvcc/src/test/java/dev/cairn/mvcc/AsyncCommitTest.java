package dev.cairn.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.mvcc.command.AcquirePessimisticLock;
import dev.cairn.mvcc.command.Commit;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import kvproto.kvrpcpb.Action;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.Op;
import kvproto.kvrpcpb.PessimisticLockRequest;
import kvproto.kvrpcpb.PrewriteResponse;
import org.junit.jupiter.api.Test;

/// Async commit and 1PC with concurrent reads.
final class AsyncCommitTest {
  private static final ByteString A = ByteString.copyFromUtf8("a");

  private final SingleRegionStore region = new SingleRegionStore();

  @Test
  void minCommitTsExceedsStartTsForUpdateTsAndMaxTs() {
    assertThat(region.txn(10).async().put("a", "1").prewrite().getMinCommitTs()).isEqualTo(11);
    assertThat(region.txn(10).forUpdate(15).async().put("b", "1").prewrite().getMinCommitTs())
        .isEqualTo(16);
    region.readAt(40).findsNothing("c");
    assertThat(region.txn(10).async().put("c", "1").prewrite().getMinCommitTs()).isEqualTo(41);
    region.readAt(Timestamps.MAX).findsNothing("d");
    region.txn(10).with(one -> one.setMinCommitTs(50)).async().prewrites("d", "1");
    assertThat(region.requireLock("d").minCommitTs()).isEqualTo(50);
  }

  @Test
  void onlyThePrimaryListsSecondaries() {
    region.txn(10).async("b").prewrites("a", "1", "b", "2");
    assertThat(region.requireLock("a").secondaries()).hasSize(1);
    assertThat(region.requireLock("b").secondaries()).isEmpty();
  }

  @Test
  void duplicatePrewriteReturnsTheSameMinCommitTs() {
    var txn = region.txn(10).async("b").put("a", "1").put("b", "2");
    assertThat(txn.prewrite().getMinCommitTs()).isEqualTo(11);
    region.memory.updateMaxTs(70);
    assertThat(txn.prewrite().getMinCommitTs()).isEqualTo(11);
    txn.commitsAt(11);
    assertThat(txn.prewrite().getMinCommitTs()).isEqualTo(11);
    assertThat(region.lockOn("a")).isNull();
  }

  @Test
  void aReaderWaitsForALockThatIsNotInTheEngineYet() {
    region.kv.holdWrites();
    var prewrite = region.txn(10).async().put("a", "1").sendPrewrite();
    assertThat(region.lockOn("a")).isNull();
    region.readAt(11).isBlocked("a", 10);
    assertThat(region.readAt(11).scan()).isEqualTo("a=locked by 10");
    assertThat(region.readAt(11).scanBackward()).isEqualTo("a=locked by 10");
    region.readAt(10).findsNothing("a");
    region.applyWrites();
    assertThat(prewrite.get().getMinCommitTs()).isEqualTo(11);
    assertThat(region.memory.getLock(SingleRegionStore.stored("a"))).isNull();
    region.readAt(11).isBlocked("a", 10);
  }

  @Test
  void onePhaseCommitsAtOnce() {
    region.readAt(30).findsNothing("a");
    var response =
        region.txn(10).inOnePhase().put("a", "1").put("b", "x".repeat(300)).delete("c").prewrite();
    assertThat(response.getOnePcCommitTs()).isEqualTo(31);
    assertThat(region.lockOn("a")).isNull();
    assertThat(region.historyOf("a")).isEqualTo("31 PUT of 10");
    assertThat(region.historyOf("c")).isEqualTo("31 DELETE of 10");
    region.readAt(30).findsNothing("a");
    region.readAt(31).finds("a", "1").finds("b", "x".repeat(300));
  }

  @Test
  void onePhaseCommitIsAtomicForReaders() {
    region.kv.holdWrites();
    var prewrite = region.txn(10).inOnePhase().put("a", "1").put("b", "1").sendPrewrite();
    region.readAt(20).isBlocked("a", 10).isBlocked("b", 10);
    region.applyWrites();
    assertThat(prewrite.get().getOnePcCommitTs()).isEqualTo(11);
    region.readAt(20).finds("a", "1").finds("b", "1");
  }

  @Test
  void onePhaseRemovesPessimisticLocks() {
    var txn = region.txn(10).locks("a").inOnePhase().putLocked("a", "1");
    assertThat(txn.prewrite().getOnePcCommitTs()).isEqualTo(11);
    assertThat(region.lockOn("a")).isNull();
  }

  @Test
  void duplicateOnePhaseCommitReturnsTheCommitTs() {
    var txn = region.txn(10).inOnePhase().put("a", "1");
    assertThat(txn.prewrite().getOnePcCommitTs()).isEqualTo(11);
    region.txn(20).prewrites("a", "2");
    assertThat(txn.prewrite().getOnePcCommitTs()).isEqualTo(11);
    assertThat(region.requireLock("a").startTs()).isEqualTo(20);
  }

  @Test
  void aCommitAfterAOnePhaseCommitReturnsTheActualCommitTs() {
    assertThat(region.txn(10).inOnePhase().put("a", "1").prewrite().getOnePcCommitTs())
        .isEqualTo(11);
    var late =
        CommitRequest.newBuilder()
            .setStartVersion(10)
            .setCommitVersion(30)
            .addKeys(ByteString.copyFromUtf8("a"));
    assertThat(region.send(new Commit(late.build())).get().getCommitVersion()).isEqualTo(11);
  }

  @Test
  void exceedingMaxCommitTsFallsBackToTwoPhases() {
    region.readAt(30).findsNothing("a");
    for (var txn :
        List.of(
            region.txn(10).inOnePhase().put("a", "1"), region.txn(10).async("c").put("b", "1"))) {
      txn.with(one -> one.setMaxCommitTs(25));
      for (int times = 0; times < 2; times++) {
        var response = txn.prewrite();
        assertThat(response.getErrorsList()).isEmpty();
        assertThat(response.getOnePcCommitTs()).isZero();
        assertThat(response.getMinCommitTs()).isZero();
      }
    }
    assertThat(region.requireLock("a").isAsyncCommit()).isFalse();
    assertThat(region.requireLock("b").isAsyncCommit()).isFalse();
    region.txn(10).commitsAt(40, "a", "b");
  }

  @Test
  void newLeaderSyncsMaxTsBeforeAsyncCommit() {
    region.pdTimestamp = 100L;
    assertThat(region.txn(10).async().put("a", "1").prewrite().getMinCommitTs()).isEqualTo(101);
    region.pdTimestamp = 200L;
    assertThat(region.txn(10).async().put("b", "1").prewrite().getMinCommitTs()).isEqualTo(101);
    region.kv.regainLeadership();
    assertThat(region.txn(10).async().put("c", "1").prewrite().getMinCommitTs()).isEqualTo(201);
  }

  @Test
  void withoutMaxTsSyncCommitsFallBackToTwoPhases() {
    region.pdTimestamp = null;
    var none = PrewriteResponse.getDefaultInstance();
    assertThat(withLimit(10).inOnePhase().async().put("a", "1").prewrite()).isEqualTo(none);
    assertThat(withLimit(10).async("c").put("b", "1").prewrite()).isEqualTo(none);
    assertThat(region.requireLock("a").isAsyncCommit()).isFalse();
    assertThat(region.requireLock("b").isAsyncCommit()).isFalse();
    assertThat(region.memory.getLock(SingleRegionStore.stored("a"))).isNull();

    region.pdTimestamp = 15L;
    assertThat(withLimit(10).async("c").put("b", "1").prewrite()).isEqualTo(none);
    region.txn(10).commitsAt(20, "a", "b");
  }

  /// client-rust sets no max_commit_ts, and would take the response for a successful async commit.
  @Test
  void aRequestWithoutMaxCommitTsNeverFallsBack() {
    region.pdTimestamp = null;
    for (var txn : List.of(region.txn(10).async(), region.txn(10).inOnePhase())) {
      assertThat(txn.put("a", "1").sendPrewrite().regionError())
          .isInstanceOf(RegionError.ServerBusy.class);
    }
    assertThat(region.lockOn("a")).isNull();
    assertThat(region.memory.getLock(SingleRegionStore.stored("a"))).isNull();
    region.txn(10).prewrites("a", "1").commitsAt(20);
  }

  /// The next leader would commit at this min_commit_ts, without knowing that it is ahead of PD.
  @Test
  void anUnconfirmedTimestampDoesNotPushAPessimisticLock() {
    var lock =
        PessimisticLockRequest.newBuilder()
            .addMutations(Mutation.newBuilder().setOp(Op.PessimisticLock).setKey(A))
            .setPrimaryLock(A)
            .setStartVersion(10)
            .setForUpdateTs(10)
            .setMinCommitTs(11)
            .setLockTtl(3_000);
    assertThat(region.send(new AcquirePessimisticLock(lock.build())).get().getErrorsList())
        .isEmpty();
    var txn = region.txn(10);
    assertThat(txn.status("a", check -> check.setCallerStartTs(20)).getAction())
        .isEqualTo(Action.MinCommitTSPushed);
    region.memory.markUnconfirmed(500);
    assertThat(txn.status("a", check -> check.setCallerStartTs(500)).getAction())
        .isEqualTo(Action.NoAction);
    assertThat(region.requireLock("a").minCommitTs()).isEqualTo(21);
  }

  /// A transaction that sets max_commit_ts, as client-go and Cairn's client do.
  private TestTxn withLimit(long startTs) {
    return region.txn(startTs).with(request -> request.setMaxCommitTs(1_000));
  }

  /// Others may already have resolved these transactions at the timestamp of the first response.
  @Test
  void withoutMaxTsSyncARetryKeepsItsCommitTs() {
    var onePhase = region.txn(10).inOnePhase().put("a", "1");
    var async = region.txn(12).async().put("b", "1");
    var first = List.of(onePhase.prewrite(), async.prewrite());
    region.failOver();
    region.pdTimestamp = null;
    assertThat(List.of(onePhase.prewrite(), async.prewrite())).isEqualTo(first);
    async.commitsAt(13);
    assertThat(async.prewrite().getMinCommitTs()).isEqualTo(13);
  }

  @Test
  void onlyTheFirstCommitWaitsForASilentPd() {
    var late = new CompletableFuture<Long>();
    region.pdResponse = late;
    var waiting = withLimit(10).inOnePhase().put("a", "1").sendPrewrite();
    assertThat(waiting.isPending()).isTrue();
    region.advance(Duration.ofSeconds(1));
    assertThat(waiting.get().getOnePcCommitTs()).isZero();
    assertThat(withLimit(11).inOnePhase().put("b", "1").prewrite().getOnePcCommitTs()).isZero();

    late.complete(100L);
    assertThat(region.txn(12).inOnePhase().put("c", "1").prewrite().getOnePcCommitTs())
        .isEqualTo(101);
  }

  @Test
  void rollbackRecordIsNotOverwritten() {
    assertThat(region.txn(30).cleanUp("a", 0)).isEqualTo("rolled back");
    assertThat(region.txn(29).inOnePhase().put("b", "1").prewrite().getOnePcCommitTs())
        .isEqualTo(31);
  }
}
