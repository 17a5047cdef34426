package dev.cairn.client.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.client.KvTransaction;
import dev.cairn.client.Transactions;
import dev.cairn.client.error.ConflictException;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.internal.TxnContext;
import dev.cairn.client.txn.TxnCluster.Reply;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import kvproto.kvrpcpb.BatchRollbackRequest;
import kvproto.kvrpcpb.GetRequest;
import kvproto.kvrpcpb.GetResponse;
import kvproto.kvrpcpb.Op;
import kvproto.kvrpcpb.PessimisticLockRequest;
import kvproto.kvrpcpb.PessimisticLockResponse;
import kvproto.kvrpcpb.PessimisticLockWakeUpMode;
import kvproto.kvrpcpb.PessimisticRollbackRequest;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.PrewriteResponse;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Fair locking and the locks of `transact`, on a key that others keep writing.
final class HotKeyTest {
  private static final ByteString HOT = ByteString.copyFromUtf8("hot");
  private static final TxnConfig CONFIG = TxnConfig.DEFAULT.withTimeout(Duration.ofSeconds(1));

  private final ScriptedCluster cluster = new ScriptedCluster();
  private final Transactions transactions = transactions(CONFIG);
  private ByteString value = ByteString.copyFromUtf8("1");
  private long lastCommitTs;
  private long commitsAheadBy = 1;
  private boolean isQueueEndless;

  private Transactions transactions(TxnConfig config) {
    return new Transactions(
        TxnContext.of(cluster, cluster.clock, SystemEnv.create().random(), config));
  }

  @BeforeEach
  void contend() {
    cluster.dropsDelayedTasks = true;
    cluster.respondWith(request ->
        switch (request) {
          case GetRequest _ ->
              new Reply.Response<>(GetResponse.newBuilder().setValue(value).build());
          case PrewriteRequest prewrite when prewrite.getForUpdateTs() == 0 -> {
            var response = PrewriteResponse.newBuilder();
            response.addErrorsBuilder().getConflictBuilder().setKey(HOT);
            yield new Reply.Response<>(response.build());
          }
          case PessimisticLockRequest lock
              when lock.getWakeUpMode() == PessimisticLockWakeUpMode.WakeUpModeForceLock ->
              new Reply.Response<>(queue(lock));
          default -> ScriptedCluster.success(request);
        });
  }

  private PessimisticLockResponse queue(PessimisticLockRequest lock) {
    var response = PessimisticLockResponse.newBuilder();
    if (isQueueEndless) {
      cluster.pause(Duration.ofMillis(lock.getWaitTimeout()));
      response.addErrorsBuilder().getLockedBuilder().setKey(HOT).setDurationToLastUpdateMs(2);
    } else {
      lastCommitTs = transactions.timestamp() + commitsAheadBy;
      response
          .addResultsBuilder()
          .setExistence(true)
          .setValue(value)
          .setLockedWithConflictTs(lastCommitTs);
    }
    return response.build();
  }

  private static void append(KvTransaction txn) {
    txn.put("hot", txn.get("hot").orElseThrow() + "x");
  }

  /// Runs all bodies as the same caller, and returns their requests.
  private List<Message> execute(Consumer<KvTransaction> body) {
    int before = cluster.requests(Message.class).size();
    transactions.execute(body.andThen(_ -> {}));
    return cluster.requests(Message.class).stream().skip(before).toList();
  }

  @Test
  void thePrewriteExpectsTheTimestampOfAFairLock() {
    transactions.executePessimistic(HotKeyTest::append);
    var prewrite = cluster.requests(PrewriteRequest.class).getFirst();
    assertThat(prewrite.getMutations(0).getValue().toStringUtf8()).isEqualTo("1x");
    assertThat(prewrite.getForUpdateTsConstraints(0).getExpectedForUpdateTs())
        .isEqualTo(lastCommitTs);
  }

  @Test
  void everyProtocolWaitsForPdToPassThePreviousCommit() {
    commitsAheadBy = Timestamps.ofMillis(50);
    var causal = new TxnConfig(CONFIG.timeout(), CONFIG.lockTtl(), 256, true, false);
    for (var config : List.of(CONFIG, causal, CONFIG.withTwoPhaseCommit())) {
      var txn = transactions(config).beginPessimistic();
      append(txn);
      assertThat(txn.commit()).isBetween(lastCommitTs + 1, transactions.timestamp());
    }
  }

  @Test
  void theThirdAttemptLocksAndSoDoLaterCallsForAWhile() {
    assertThat(execute(HotKeyTest::append))
        .hasExactlyElementsOfTypes(
            GetRequest.class,
            PrewriteRequest.class,
            GetRequest.class,
            PrewriteRequest.class,
            PessimisticLockRequest.class,
            PrewriteRequest.class);
    assertThat(execute(HotKeyTest::append))
        .hasExactlyElementsOfTypes(PessimisticLockRequest.class, PrewriteRequest.class);
    cluster.pause(Duration.ofSeconds(2));
    assertThat(execute(HotKeyTest::append)).hasSize(6);
  }

  @Test
  void otherCodeReadsAHotKeyWithoutALock() {
    execute(HotKeyTest::append);
    transactions.execute(txn -> txn.get("hot"));
    assertThat(cluster.requests(PessimisticLockRequest.class)).hasSize(1);
  }

  @Test
  void aCallThatOnlyReadsReleasesTheLockAndEndsTheLocking() {
    execute(HotKeyTest::append);
    assertThat(execute(txn -> txn.get("hot")))
        .hasExactlyElementsOfTypes(PessimisticLockRequest.class, PessimisticRollbackRequest.class);
    assertThat(execute(txn -> txn.get("hot"))).hasExactlyElementsOfTypes(GetRequest.class);
  }

  @Test
  void aSlowCallGivesUpASpeculativeLockAndRunsAgainWithoutIt() {
    execute(HotKeyTest::append);
    cluster.respondWith(ScriptedCluster::success);
    var requests =
        execute(txn -> {
          txn.get("hot");
          cluster.lastDroppedTask.run();
          cluster.pause(CONFIG.timeout());
          txn.put("cold", "1");
        });
    assertThat(requests)
        .hasExactlyElementsOfTypes(
            PessimisticLockRequest.class,
            PessimisticRollbackRequest.class,
            GetRequest.class,
            PrewriteRequest.class);
  }

  @Test
  void theLockAfterACallsOwnConflictsAlsoExpires() {
    execute(txn -> {
      txn.get("hot");
      if (cluster.lastDroppedTask == null) {
        txn.put("hot", "2");
      } else {
        cluster.lastDroppedTask.run();
        assertThat(cluster.requests(PessimisticRollbackRequest.class)).hasSize(1);
      }
    });
  }

  @Test
  void anExplicitLockDoesNotKeepASpeculativeOneOnAKeyThatWasOnlyRead() {
    commitsAheadBy = 0;
    execute(HotKeyTest::append);
    execute(txn -> {
      txn.get("hot");
      txn.getForUpdate("cold");
    });
    assertThat(cluster.requests(PrewriteRequest.class).getLast().getMutationsList())
        .map(mutation -> mutation.getKey().toStringUtf8())
        .containsExactly("cold");
  }

  @Test
  void aLockOnAKeyThatWasOnlyReadExpiresDespiteAnExplicitLock() {
    commitsAheadBy = 0;

    var requests =
        execute(txn -> {
          txn.get("hot");
          if (cluster.lastDroppedTask == null) {
            txn.put("hot", "2");
          } else if (cluster.requests(PessimisticRollbackRequest.class).isEmpty()) {
            txn.getForUpdate("cold");
            cluster.lastDroppedTask.run();
          }
        });

    // The attempt has lost its locks, so it runs again instead of committing.
    assertThat(requests.subList(requests.size() - 2, requests.size()))
        .hasExactlyElementsOfTypes(PessimisticRollbackRequest.class, GetRequest.class);
  }

  @Test
  void anExplicitLockStaysOnceTheHotKeyIsWritten() {
    commitsAheadBy = 0;

    execute(txn -> {
      txn.get("hot");
      if (cluster.lastDroppedTask == null) {
        txn.put("hot", "2");
      } else {
        txn.getForUpdate("cold");
        txn.put("hot", "2");
        cluster.lastDroppedTask.run();
      }
    });

    assertThat(cluster.requests(PessimisticRollbackRequest.class)).isEmpty();
    assertThat(cluster.requests(PrewriteRequest.class).getLast().getMutationsCount()).isEqualTo(2);
  }

  @Test
  void anExplicitLockDoesNotExpire() {
    commitsAheadBy = 0;
    execute(HotKeyTest::append);
    var requests =
        execute(txn -> {
          append(txn);
          txn.getForUpdate("cold");
          cluster.lastDroppedTask.run();
        });
    assertThat(requests)
        .hasExactlyElementsOfTypes(
            PessimisticLockRequest.class, PessimisticLockRequest.class, PrewriteRequest.class);
  }

  @Test
  void aLockOutlastsTheWaitForIt() {
    var shortTtl = new TxnConfig(CONFIG.timeout(), Duration.ofMillis(300), 256, true, true);
    transactions(shortTtl).executePessimistic(HotKeyTest::append);
    var lock = cluster.requests(PessimisticLockRequest.class).getFirst();
    assertThat(lock.getWaitTimeout()).isLessThan(lock.getLockTtl() / 2);
  }

  @Test
  void otherKeysAreReadAndCheckedAtASnapshotAfterTheLock() {
    commitsAheadBy = 0;
    execute(txn -> {
      append(txn);
      txn.put("cold", txn.get("cold").orElseThrow());
    });
    var check = cluster.requests(PessimisticLockRequest.class).getLast();
    assertThat(check.getMutations(0).getKey().toStringUtf8()).isEqualTo("cold");
    assertThat(cluster.requests(GetRequest.class).getLast().getVersion())
        .isGreaterThan(lastCommitTs)
        .isEqualTo(check.getForUpdateTs());
  }

  @Test
  void theSnapshotAgreesWithTheValueOfALostLock() {
    commitsAheadBy = 0;
    execute(HotKeyTest::append);
    execute(txn -> {
      assertThat(txn.get("hot")).contains("1");
      value = ByteString.copyFromUtf8("2");
      assertThat(txn.startTimestamp()).isEqualTo(lastCommitTs);
    });
  }

  @Test
  void aWriteOnlyTransactionJoinsTheQueue() {
    var txn = transactions.begin();
    txn.put("hot", "2");
    assertThat(txn.commit()).isGreaterThan(lastCommitTs);
    assertThat(cluster.requests(PessimisticLockRequest.class)).hasSize(1);
  }

  @Test
  void aCallerLeavesTheQueueOnceACommitMightBeLate() {
    isQueueEndless = true;
    assertThatThrownBy(() -> transactions.executePessimistic(HotKeyTest::append))
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining("too many transactions wait for key hot");
    assertThat(cluster.requests(Message.class)).hasSize(1);
    assertThatThrownBy(() -> execute(HotKeyTest::append)).isInstanceOf(ConflictException.class);
    assertThat(Duration.ofNanos(cluster.clock.monotonicNanos()).toMillis())
        .isBetween(1_600L, 1_610L);
  }

  private void lockPrewritesOut(LongSupplier holder) {
    cluster.respondWith(request -> {
      if (!(request instanceof PrewriteRequest prewrite) || prewrite.getForUpdateTs() != 0) {
        return ScriptedCluster.success(request);
      }
      var response = PrewriteResponse.newBuilder();
      response
          .addErrorsBuilder()
          .getLockedBuilder()
          .setKey(HOT)
          .setPrimaryLock(HOT)
          .setLockType(Op.PessimisticLock)
          .setLockForUpdateTs(1)
          .setLockVersion(holder.getAsLong());
      return new Reply.Response<>(response.build());
    });
  }

  @Test
  void aPrewriteDoesNotWaitBehindAQueueOfOlderTransactions() {
    lockPrewritesOut(() -> ++lastCommitTs);
    execute(txn -> txn.put("hot", txn.get("hot").orElse("")));
    assertThat(cluster.requests(PrewriteRequest.class)).hasSize(3);
  }

  @Test
  void aPrewriteThatWasBlockedUntilItsTimeoutNeedsNoRollback() {
    lockPrewritesOut(() -> 1);
    assertThatThrownBy(() -> execute(txn -> txn.put("hot", "2")))
        .isInstanceOf(UnavailableException.class);
    assertThat(cluster.requests(BatchRollbackRequest.class)).isEmpty();
  }
}
