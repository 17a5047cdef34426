package dev.cairn.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.mvcc.command.TxnProtoConverter;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import kvproto.deadlock.DeadlockGrpc;
import kvproto.deadlock.DeadlockRequest;
import kvproto.deadlock.DeadlockResponse;
import kvproto.deadlock.WaitForEntriesRequest;
import kvproto.kvrpcpb.Deadlock;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.Op;
import kvproto.kvrpcpb.PessimisticLockRequest;
import kvproto.kvrpcpb.PessimisticRollbackRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Transactions that wait for each other on different stores.
final class DeadlocksTest {
  private final GrpcTestServer one = new GrpcTestServer();
  private final GrpcTestServer two = new GrpcTestServer();
  private final ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor();

  @AfterEach
  void close() {
    clients.close();
    one.close();
    two.close();
  }

  private void makeDetector(GrpcTestServer store, long term) {
    one.detectorTerm = store == one ? term : 0;
    two.detectorTerm = store == two ? term : 0;
    one.detectorAddress = store.front.address().toString();
    two.detectorAddress = store.front.address().toString();
  }

  /// Retries after each lock wait timeout, as clients do. Returns the deadlock, or an empty one if
  /// the lock was acquired.
  private Deadlock lock(GrpcTestServer store, long startTs, String key) {
    var request =
        PessimisticLockRequest.newBuilder()
            .setContext(
                GrpcTestServer.context().toBuilder()
                    .setResourceGroupTag(GrpcTestServer.bytes(startTs + key)))
            .setStartVersion(startTs)
            .setForUpdateTs(startTs)
            .setPrimaryLock(GrpcTestServer.bytes(key))
            .setLockTtl(60_000)
            .addMutations(
                Mutation.newBuilder().setOp(Op.PessimisticLock).setKey(GrpcTestServer.bytes(key)))
            .build();
    while (true) {
      var errors = store.client().kvPessimisticLock(request).getErrorsList();
      if (errors.isEmpty() || errors.getFirst().hasDeadlock()) {
        return errors.stream()
            .map(KeyError::getDeadlock)
            .findFirst()
            .orElse(Deadlock.getDefaultInstance());
      }
      assertThat(errors.getFirst().hasLocked()).isTrue();
    }
  }

  private void unlock(GrpcTestServer store, long startTs) {
    store
        .client()
        .kVPessimisticRollback(
            PessimisticRollbackRequest.newBuilder()
                .setContext(GrpcTestServer.context())
                .setStartVersion(startTs)
                .setForUpdateTs(startTs)
                .build());
  }

  /// Transaction 10 holds `k` on the first store, 20 holds `l` on the second, and each requests the
  /// other's key.
  private void assertOneFails() {
    lock(one, 10, "k");
    lock(two, 20, "l");
    var younger = CompletableFuture.supplyAsync(() -> lock(one, 20, "k"), clients);
    var older = CompletableFuture.supplyAsync(() -> lock(two, 10, "l"), clients);
    CompletableFuture.anyOf(younger, older).join();
    boolean isOlder = older.isDone();
    unlock(isOlder ? one : two, isOlder ? 10 : 20);
    var deadlock = isOlder ? older.join() : younger.join();
    var other = isOlder ? younger.join() : older.join();
    assertThat(other).isEqualTo(Deadlock.getDefaultInstance());
    assertThat(deadlock.getLockTs()).isEqualTo(isOlder ? 20 : 10);
    assertThat(deadlock.getLockKey()).isEqualTo(GrpcTestServer.bytes(isOlder ? "l" : "k"));
    assertThat(deadlock.getDeadlockKey()).isEqualTo(GrpcTestServer.bytes(isOlder ? "k" : "l"));
    assertThat(deadlock.getDeadlockKeyHash())
        .isEqualTo(
            TxnProtoConverter.keyHash(TxnProtoConverter.toStored(deadlock.getDeadlockKey())));
    assertThat(deadlock.getWaitChainList())
        .map(entry -> entry.getTxn() + "→" + entry.getWaitForTxn())
        .containsExactly(isOlder ? "20→10" : "10→20", isOlder ? "10→20" : "20→10");
    assertThat(deadlock.getWaitChainList())
        .map(entry -> entry.getResourceGroupTag().toStringUtf8())
        .containsExactly(isOlder ? "20k" : "10l", isOlder ? "10l" : "20k");
    unlock(one, 20);
    unlock(two, 10);
    unlock(one, 10);
    unlock(two, 20);
  }

  @Test
  void oneTransactionFailsWhereverTheDetectorIs() {
    makeDetector(one, 5);
    assertOneFails();
    makeDetector(two, 6);
    assertOneFails();
    makeDetector(one, 7);
    assertOneFails();
  }

  @Test
  void aStoreThatIsNotTheDetectorRejectsTheStream() {
    var ended = new CompletableFuture<Throwable>();
    var stream =
        DeadlockGrpc.newStub(one.channel)
            .detect(
                new StreamObserver<>() {
                  @Override
                  public void onNext(DeadlockResponse response) {}

                  @Override
                  public void onError(Throwable thrown) {
                    ended.complete(thrown);
                  }

                  @Override
                  public void onCompleted() {}
                });
    stream.onNext(DeadlockRequest.getDefaultInstance());
    assertThat(ended.join())
        .isInstanceOf(StatusRuntimeException.class)
        .hasMessageContaining("FAILED_PRECONDITION");
  }

  @Test
  void theLockWaitsOfAStoreAreListed() {
    lock(one, 10, "k");
    var waiting = CompletableFuture.supplyAsync(() -> lock(one, 20, "k"), clients);
    var calls = DeadlockGrpc.newBlockingStub(one.channel);
    var seen = calls.getWaitForEntries(WaitForEntriesRequest.getDefaultInstance());
    while (seen.getEntriesCount() == 0) {
      seen = calls.getWaitForEntries(WaitForEntriesRequest.getDefaultInstance());
    }
    assertThat(seen.getEntries(0).getTxn()).isEqualTo(20);
    assertThat(seen.getEntries(0).getKeyHash())
        .isEqualTo(
            TxnProtoConverter.keyHash(TxnProtoConverter.toStored(GrpcTestServer.bytes("k"))));
    unlock(one, 10);
    assertThat(waiting.join()).isEqualTo(Deadlock.getDefaultInstance());
  }
}
