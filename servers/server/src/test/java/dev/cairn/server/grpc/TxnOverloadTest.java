package dev.cairn.server.grpc;

import static dev.cairn.server.grpc.GrpcTestServer.bytes;
import static dev.cairn.server.grpc.GrpcTestServer.context;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.server.admission.StoreAdmission;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import kvproto.kvrpcpb.BatchRollbackRequest;
import kvproto.kvrpcpb.GetRequest;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.Op;
import kvproto.kvrpcpb.PessimisticLockRequest;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.tikvpb.BatchCommandsRequest;
import kvproto.tikvpb.BatchCommandsResponse;
import kvproto.tikvpb.TikvGrpc;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class TxnOverloadTest {
  private static final int LIMIT = StoreAdmission.POLICY.limitInitial();

  @AutoClose private final GrpcTestServer store = new GrpcTestServer();
  private final TikvGrpc.TikvBlockingStub client = store.client();
  private final TxnRequestSender txn = new TxnRequestSender(client, context());

  @Test
  void aLongQueueRejectsNewLocksButLetsTransactionsFinish()
      throws ExecutionException, InterruptedException {
    txn.prewrite(10, "v", "committed");
    txn.prewrite(11, "v", "rolled back");
    client.kvPessimisticLock(lock(12, "pessimistic"));
    store.kv.holdWrites(true);
    var batch = BatchCommandsRequest.newBuilder();
    // All but the first wait for the latch of their key.
    for (int id = 0; id < LIMIT; id++) {
      batch.addRequestIds(id).addRequestsBuilder().setPrewrite(txn.prewriteRequest(20, "v", "k"));
    }
    var read = GetRequest.newBuilder().setContext(context()).setKey(bytes("c")).setVersion(1);
    sendAfter(batch, BatchCommandsRequest.Request.newBuilder().setGet(read));
    store.kv.holdWrites(false);

    var calls = TikvGrpc.newFutureStub(store.channel);
    var prewrite = calls.kvPrewrite(txn.prewriteRequest(30, "v", "new").build());
    var lock = calls.kvPessimisticLock(lock(30, "new"));
    store.expireWaitingRequests(2);
    assertThat(prewrite.get().getRegionError().getServerIsBusy().getReason())
        .contains("overloaded");
    assertThat(lock.get().getRegionError().hasServerIsBusy()).isTrue();

    txn.commit(10, 40, "committed");
    client.kvBatchRollback(
        BatchRollbackRequest.newBuilder()
            .setContext(context())
            .setStartVersion(11)
            .addKeys(bytes("rolled back"))
            .build());
    client.kvPrewrite(
        txn.prewriteRequest(12, "v", "pessimistic")
            .setForUpdateTs(12)
            .addPessimisticActions(PrewriteRequest.PessimisticAction.DO_PESSIMISTIC_CHECK)
            .build());
    txn.commit(12, 41, "pessimistic");
    assertThat(txn.texts(txn.scan("c", 50))).containsExactly("committed=v", "pessimistic=v");

    assertThat(store.kv.releaseOne()).isTrue();
    store.awaitMemoryReleased();
    assertThat(txn.prewrite(60, "v", "new").hasRegionError()).isFalse();
  }

  @Test
  void lockWaitersDoNotKeepTheHolderFromLockingMore() {
    client.kvPessimisticLock(lock(10, "hot"));
    var batch = BatchCommandsRequest.newBuilder();
    for (int id = 0; id < 2 * LIMIT; id++) {
      batch
          .addRequestIds(id)
          .addRequestsBuilder()
          .setPessimisticLock(lock(20 + id, "hot").toBuilder().setIsFirstLock(true));
    }
    var response =
        sendAfter(
            batch, BatchCommandsRequest.Request.newBuilder().setPessimisticLock(lock(10, "more")));
    assertThat(response.hasPessimisticLock()).isTrue();
    assertThat(response.getPessimisticLock().hasRegionError()).isFalse();
    store.awaitMemoryReleased();
  }

  private static PessimisticLockRequest lock(long startTs, String key) {
    return PessimisticLockRequest.newBuilder()
        .setContext(context())
        .setStartVersion(startTs)
        .setForUpdateTs(startTs)
        .setLockTtl(3_000)
        .setPrimaryLock(bytes(key))
        .addMutations(Mutation.newBuilder().setOp(Op.PessimisticLock).setKey(bytes(key)))
        .build();
  }

  /// Sends the batch with `last` at its end, and waits for the response to `last` only.
  private BatchCommandsResponse.Response sendAfter(
      BatchCommandsRequest.Builder batch, BatchCommandsRequest.Request.Builder last) {
    long id = batch.getRequestsCount();
    var answer = new CompletableFuture<BatchCommandsResponse.Response>();
    var stream =
        TikvGrpc.newStub(store.channel)
            .batchCommands(
                new StreamObserver<>() {
                  @Override
                  public void onNext(BatchCommandsResponse responses) {
                    int index = responses.getRequestIdsList().indexOf(id);
                    if (index >= 0) {
                      answer.complete(responses.getResponses(index));
                    }
                  }

                  @Override
                  public void onError(Throwable failure) {
                    answer.completeExceptionally(failure);
                  }

                  @Override
                  public void onCompleted() {
                    answer.completeExceptionally(
                        new AssertionError("no response to the last request"));
                  }
                });
    stream.onNext(batch.addRequestIds(id).addRequests(last).build());
    stream.onCompleted();
    return answer.join();
  }
}
