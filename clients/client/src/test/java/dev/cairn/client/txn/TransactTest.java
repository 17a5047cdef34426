package dev.cairn.client.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.client.KeyValue;
import dev.cairn.client.KvTransaction;
import dev.cairn.client.Range;
import dev.cairn.client.Transactions;
import dev.cairn.client.error.ConflictException;
import dev.cairn.client.error.DeadlockException;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.error.UndeterminedException;
import dev.cairn.client.internal.TxnContext;
import dev.cairn.client.saga.internal.IdempotentCommits;
import dev.cairn.client.txn.TxnCluster.Reply;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import kvproto.kvrpcpb.BatchRollbackRequest;
import kvproto.kvrpcpb.Deadlock;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.PessimisticLockRequest;
import kvproto.kvrpcpb.PessimisticLockResponse;
import kvproto.kvrpcpb.PessimisticRollbackRequest;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.PrewriteResponse;
import kvproto.kvrpcpb.ScanRequest;
import kvproto.kvrpcpb.ScanResponse;
import kvproto.kvrpcpb.WriteConflict;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The transactions of the public API, and when `transact` runs its body again.
final class TransactTest {
  private static final KeyError CONFLICT =
      KeyError.newBuilder().setConflict(WriteConflict.getDefaultInstance()).build();

  private final ScriptedCluster cluster = new ScriptedCluster();
  private final Transactions transactions =
      new Transactions(
          TxnContext.of(cluster, cluster.clock, SystemEnv.create().random(), TxnConfig.DEFAULT));
  private int runs;

  @BeforeEach
  void succeedByDefault() {
    cluster.dropsDelayedTasks = true;
    cluster.respondWith(ScriptedCluster::success);
  }

  private void failFirstRuns(int count, Class<?> kind, Reply<?> reply) {
    cluster.respondWith(request ->
        kind.isInstance(request) && runs <= count ? reply : ScriptedCluster.success(request));
  }

  private static Reply<?> failedPrewrite(KeyError error) {
    return new Reply.Response<>(PrewriteResponse.newBuilder().addErrors(error).build());
  }

  private int update(KvTransaction txn) {
    runs++;
    txn.put("a", txn.get("a").orElse("") + "x");
    return runs;
  }

  @Test
  void conflictIsRetriedWithANewTimestamp() {
    failFirstRuns(2, PrewriteRequest.class, failedPrewrite(CONFLICT));
    assertThat(transactions.transact(this::update)).isEqualTo(3);
    assertThat(cluster.requests(PrewriteRequest.class))
        .map(PrewriteRequest::getStartVersion)
        .hasSize(3)
        .doesNotHaveDuplicates();
  }

  @Test
  void endlessConflictEndsAtTheDeadline() {
    failFirstRuns(Integer.MAX_VALUE, PrewriteRequest.class, failedPrewrite(CONFLICT));
    assertThatThrownBy(() -> transactions.transact(this::update))
        .isInstanceOf(ConflictException.class);
    assertThat(Duration.ofNanos(cluster.clock.monotonicNanos()))
        .isBetween(Duration.ofSeconds(19), Duration.ofSeconds(20));
  }

  @Test
  void deadlockIsRetriedEvenIfTheBodySwallowsIt() {
    var deadlock =
        PessimisticLockResponse.newBuilder()
            .addErrors(KeyError.newBuilder().setDeadlock(Deadlock.getDefaultInstance()));
    failFirstRuns(1, PessimisticLockRequest.class, new Reply.Response<>(deadlock.build()));
    int result =
        transactions.transactPessimistic(txn -> {
          try {
            return update(txn);
          } catch (DeadlockException _) {
            return -1;
          }
        });
    assertThat(result).isEqualTo(2);
  }

  @Test
  void undeterminedCommitIsNeitherRetriedNorRolledBack() {
    failFirstRuns(1, PrewriteRequest.class, new Reply.NoResponse<>());
    assertThatThrownBy(() -> transactions.transact(this::update))
        .isInstanceOf(UndeterminedException.class);
    assertThat(runs).isEqualTo(1);
    assertThat(cluster.requests(BatchRollbackRequest.class)).isEmpty();
  }

  @Test
  void rejectedCommitIsNotRetried() {
    failFirstRuns(
        1,
        PrewriteRequest.class,
        failedPrewrite(KeyError.newBuilder().setAbort("bad key").build()));
    assertThatThrownBy(() -> transactions.transact(this::update))
        .isInstanceOf(RejectedException.class)
        .hasMessage("bad key");
    assertThat(runs).isEqualTo(1);
  }

  @Test
  void conflictOfAnotherTransactionIsNotRetriedAndReleasesTheLocks() {
    var foreign = new ConflictException("another transaction", null);
    assertThatThrownBy(() ->
            transactions.executePessimistic(txn -> {
              update(txn);
              throw foreign;
            }))
        .isSameAs(foreign);
    assertThat(runs).isEqualTo(1);
    assertThat(cluster.requests(PrewriteRequest.class)).isEmpty();
    assertThat(cluster.requests(PessimisticRollbackRequest.class)).hasSize(1);
  }

  @Test
  void finishedTransactionRefusesEveryCall() {
    for (var end :
        List.<Consumer<KvTransaction>>of(KvTransaction::commit, KvTransaction::rollback)) {
      var txn = transactions.begin();
      var scan = txn.scan(Range.all());
      txn.put("a", "1");
      end.accept(txn);
      List<Runnable> calls =
          List.of(
              () -> txn.get("a"),
              () -> txn.put("a", "2"),
              () -> txn.getForUpdate("b"),
              txn::commit,
              scan::toList);
      calls.forEach(call ->
          assertThatIllegalStateException()
              .isThrownBy(call::run)
              .withMessageContaining("finished"));
      txn.close();
    }
    assertThat(cluster.requests(PrewriteRequest.class)).hasSize(1);
  }

  /// A write to a locked key has no conflict check, so one based on the snapshot would lose an
  /// update.
  @Test
  void scanReturnsTheLatestValuesOfLockedKeys() {
    var snapshot = ScanResponse.newBuilder();
    for (var key : List.of("a", "b", "c")) {
      snapshot
          .addPairsBuilder()
          .setKey(ByteString.copyFromUtf8(key))
          .setValue(ByteString.copyFromUtf8("old"));
    }
    var latest =
        PessimisticLockResponse.newBuilder()
            .addValues(ByteString.copyFromUtf8("new"))
            .addNotFounds(false)
            .build();
    cluster.respondWith(request ->
        switch (request) {
          case ScanRequest _ -> new Reply.Response<>(snapshot.build());
          case PessimisticLockRequest lock
              when !lock.getMutations(0).getKey().toStringUtf8().equals("b") ->
              new Reply.Response<>(latest);
          default -> ScriptedCluster.success(request);
        });
    var txn = transactions.beginPessimistic();
    List.of("a", "b", "d").forEach(txn::getForUpdate);
    txn.put("e", "own");
    assertThat(txn.scan(Range.of("a", "f")))
        .map(KeyValue::toString)
        .containsExactly("a=new", "c=old", "d=new", "e=own");
  }

  @Test
  void aRefusedRepetitionLeavesAnUndeterminedCommitUndetermined() {
    var refusal = failedPrewrite(KeyError.newBuilder().setAbort("writes are fenced").build());
    cluster.respondWith(request ->
        request instanceof PrewriteRequest
            ? (runs == 1 ? new Reply.NoResponse<>() : refusal)
            : ScriptedCluster.success(request));
    assertThatThrownBy(() -> IdempotentCommits.transact(transactions, this::update))
        .isInstanceOf(UndeterminedException.class);
  }
}
