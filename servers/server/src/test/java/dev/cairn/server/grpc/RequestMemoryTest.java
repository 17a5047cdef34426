package dev.cairn.server.grpc;

import static dev.cairn.server.grpc.GrpcTestServer.bytes;
import static dev.cairn.server.grpc.GrpcTestServer.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kvproto.kvrpcpb.BatchRollbackRequest;
import kvproto.kvrpcpb.CheckSecondaryLocksRequest;
import kvproto.kvrpcpb.GetLockWaitInfoRequest;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.MvccGetByKeyRequest;
import kvproto.kvrpcpb.Op;
import kvproto.kvrpcpb.PessimisticLockRequest;
import kvproto.kvrpcpb.PessimisticRollbackRequest;
import kvproto.kvrpcpb.RawBatchGetRequest;
import kvproto.kvrpcpb.RawScanRequest;
import kvproto.kvrpcpb.ResolveLockRequest;
import kvproto.kvrpcpb.ScanLockRequest;
import kvproto.tikvpb.TikvGrpc;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests small requests that read or write far more than their own size.
final class RequestMemoryTest {
  private static final String LARGE_VALUE = "v".repeat(1 << 20);
  private static final ByteString LONG_PRIMARY = bytes("c".repeat(8_000));
  private static final String TOO_LARGE = "the response would exceed 16777216 bytes";

  private final GrpcTestServer store = new GrpcTestServer();
  private final TikvGrpc.TikvBlockingStub client = store.client();
  private final TxnRequestSender txn = new TxnRequestSender(client, context());

  @AfterEach
  void assertMemoryReleased() {
    store.awaitMemoryReleased();
    store.closeAndCheck();
  }

  private static String[] keys(int from, int to) {
    return IntStream.range(from, to).mapToObj(i -> "k" + (100_000 + i)).toArray(String[]::new);
  }

  private static PessimisticLockRequest.Builder lock(String... keys) {
    var request =
        PessimisticLockRequest.newBuilder()
            .setContext(context())
            .setStartVersion(100)
            .setForUpdateTs(100)
            .setPrimaryLock(bytes(keys[0]));
    for (String key : keys) {
      request.addMutations(Mutation.newBuilder().setOp(Op.PessimisticLock).setKey(bytes(key)));
    }
    return request;
  }

  private static ScanLockRequest.Builder scanLocks() {
    return ScanLockRequest.newBuilder().setContext(context()).setMaxVersion(1_000);
  }

  /// Locks 3,000 keys at timestamp 10, with 24 MB of copies of the primary key.
  private void prewriteLongLocks() {
    for (int from = 0; from < 3_000; from += 1_000) {
      var request = txn.prewriteRequest(10, "v", keys(from, from + 1_000));
      var response = client.kvPrewrite(request.setPrimaryLock(LONG_PRIMARY).build());
      assertThat(response.getSerializedSize()).isZero();
    }
  }

  @Test
  void aLockRequestForTooManyValuesLocksNothingAndItsHalvesSucceed() {
    for (String key : keys(0, 20)) {
      txn.put(10, LARGE_VALUE, key);
    }

    var refused = client.kvPessimisticLock(lock(keys(0, 20)).setReturnValues(true).build());

    assertThat(refused.getValuesCount()).isZero();
    assertThat(refused.getErrors(0).getAbort()).startsWith(TOO_LARGE);
    assertThat(client.kvScanLock(scanLocks().build()).getLocksCount()).isZero();
    var half = client.kvPessimisticLock(lock(keys(0, 10)).setReturnValues(true).build());
    assertThat(half.getValuesCount()).isEqualTo(10);
  }

  @Test
  void locksWithALongPrimaryAreRefusedAsSoonAsTheyExceedAnEntry() {
    String[] keys = keys(0, 5_000);
    var prewrite = txn.prewriteRequest(10, "v", keys).setPrimaryLock(LONG_PRIMARY);

    var ofPrewrite = client.kvPrewrite(prewrite.build()).getRegionError();
    var ofLock =
        client.kvPessimisticLock(lock(keys).setPrimaryLock(LONG_PRIMARY).build()).getRegionError();

    long limit = ScriptedKv.ENTRY_BYTES_MAX;
    assertThat(ofPrewrite.getRaftEntryTooLarge().getEntrySize()).isBetween(limit, limit + 9_000);
    assertThat(ofLock.getRaftEntryTooLarge().getEntrySize()).isBetween(limit, limit + 9_000);
    assertThat(client.kvScanLock(scanLocks().build()).getLocksCount()).isZero();
  }

  @Test
  void responsesAboutLongLocksAreBounded() {
    prewriteLongLocks();
    var check = CheckSecondaryLocksRequest.newBuilder().setContext(context()).setStartVersion(10);
    for (String key : keys(0, 3_000)) {
      check.addKeys(bytes(key));
    }

    var blocked = txn.prewrite(20, "v", keys(0, 3_000));

    assertThat(blocked.getSerializedSize()).isLessThan(3 << 20);
    assertThat(blocked.getErrorsList()).isNotEmpty().allMatch(error -> error.hasLocked());
    assertThat(client.kvCheckSecondaryLocks(check.build()).getError().getAbort())
        .startsWith(TOO_LARGE);
    assertThat(client.kvScanLock(scanLocks().build()).getError().getAbort()).startsWith(TOO_LARGE);
    assertThat(client.kvScanLock(scanLocks().setLimit(100).build()).getLocksCount()).isEqualTo(100);
  }

  @Test
  void longLocksThatAreOnlyPassedOrRemovedDoNotCount() {
    prewriteLongLocks();
    var resolve = ResolveLockRequest.newBuilder().setContext(context()).setStartVersion(10);

    assertThat(txn.texts(txn.scan("k", 5))).isEmpty();
    assertThat(client.kvScanLock(scanLocks().setMaxVersion(5).build()).getSerializedSize())
        .isZero();
    assertThat(txn.commit(10, 11, keys(0, 2_500)).getCommitVersion()).isEqualTo(11);
    assertThat(client.kvResolveLock(resolve.setCommitVersion(11).build()).getSerializedSize())
        .isZero();
    assertThat(client.kvScanLock(scanLocks().build()).getSerializedSize()).isZero();
  }

  @Test
  void aRollbackPassesTheLongLocksOfAnotherTransaction() {
    prewriteLongLocks();
    var rollback = BatchRollbackRequest.newBuilder().setContext(context()).setStartVersion(5);
    Stream.of(keys(0, 3_000)).forEach(key -> rollback.addKeys(bytes(key)));

    assertThat(client.kvBatchRollback(rollback.build()).getSerializedSize()).isZero();
  }

  @Test
  void aRequestThatWaitsForALockKeepsNoMemoryForItsValues() {
    for (String key : keys(0, 10)) {
      txn.put(10, LARGE_VALUE, key);
    }
    var holder = lock(keys(10, 11)).setStartVersion(50).setLockTtl(600_000);
    assertThat(client.kvPessimisticLock(holder.build()).getErrorsList()).isEmpty();
    var request = lock(keys(0, 11)).setReturnValues(true).setWaitTimeout(120_000).build();

    var waiter = CompletableFuture.supplyAsync(() -> client.kvPessimisticLock(request));
    await()
        .until(() ->
            client.getLockWaitInfo(GetLockWaitInfoRequest.getDefaultInstance()).getEntriesCount()
                == 1);

    assertThat(store.memory.requests().inFlightBytes()).isLessThan(1 << 20);
    assertThat(
            client
                .kVPessimisticRollback(release(50).addKeys(bytes(keys(10, 11)[0])).build())
                .getErrorsList())
        .isEmpty();
    assertThat(waiter).succeedsWithin(Duration.ofSeconds(30));
  }

  private static PessimisticRollbackRequest.Builder release(long startTs) {
    return PessimisticRollbackRequest.newBuilder()
        .setContext(context())
        .setStartVersion(startTs)
        .setForUpdateTs(Long.MAX_VALUE);
  }

  @Test
  void aReleaseOfOnePrimaryKeysLocksKeepsTheOthers() {
    assertThat(client.kvPessimisticLock(lock("a", "b").build()).getErrorsList()).isEmpty();
    assertThat(client.kvPessimisticLock(lock("c", "d").build()).getErrorsList()).isEmpty();

    var _ = client.kVPessimisticRollback(release(100).setCairnPrimary(bytes("a")).build());

    assertThat(client.kvScanLock(scanLocks().build()).getLocksList())
        .map(lock -> lock.getKey().toStringUtf8())
        .containsExactly("c", "d");
  }

  @Test
  void theVersionsOfOneKeyAreBounded() {
    for (int i = 0; i < 20; i++) {
      txn.put(10 + 2 * i, LARGE_VALUE, "k");
    }
    var request = MvccGetByKeyRequest.newBuilder().setContext(context()).setKey(bytes("k"));

    assertThat(client.mvccGetByKey(request.build()).getError()).startsWith(TOO_LARGE);
  }

  @Test
  void aRequestWithTooManyKeysIsRefusedBeforeItRuns() {
    var request =
        RawBatchGetRequest.newBuilder()
            .setContext(context())
            .addAllKeys(Collections.nCopies(250_000, bytes("k")));

    var refused = client.rawBatchGet(request.build()).getRegionError();

    assertThat(refused.hasRaftEntryTooLarge()).isTrue();
    assertThat(refused.getMessage()).contains("use fewer keys");
    assertThat(store.kv.recordedReads()).isEmpty();
  }

  @Test
  void aRawScanThatSkipsValuesOfTransactionsEndsAtItsDeadline() {
    txn.put(10, "v".repeat(300), keys(0, 1_000));
    var limit = Duration.ofMillis(100);
    store.kv.onCursor =
        () -> {
          store.kv.onCursor = () -> {};
          await().pollDelay(limit.multipliedBy(2)).until(() -> true);
        };
    var scan =
        RawScanRequest.newBuilder()
            .setContext(GrpcTestServer.contextBuilder().setMaxExecutionDurationMs(limit.toMillis()))
            .setStartKey(bytes("k"))
            .setLimit(1);

    var response = client.rawScan(scan.build());

    assertThat(response.getRegionError().getServerIsBusy().getReason()).contains("deadline");
  }
}
