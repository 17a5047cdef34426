package dev.cairn.client.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.txn.TxnCluster.Reply;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import kvproto.kvrpcpb.CheckSecondaryLocksRequest;
import kvproto.kvrpcpb.CheckSecondaryLocksResponse;
import kvproto.kvrpcpb.CheckTxnStatusRequest;
import kvproto.kvrpcpb.CheckTxnStatusResponse;
import kvproto.kvrpcpb.GetRequest;
import kvproto.kvrpcpb.GetResponse;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.LockInfo;
import kvproto.kvrpcpb.Op;
import kvproto.kvrpcpb.PessimisticLockRequest;
import kvproto.kvrpcpb.PessimisticLockResponse;
import kvproto.kvrpcpb.PessimisticRollbackRequest;
import kvproto.kvrpcpb.ResolveLockRequest;
import kvproto.kvrpcpb.ResolveLockResponse;
import kvproto.kvrpcpb.TxnNotFound;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests calls that meet an expired lock which the store does not let them resolve.
final class LockResolverTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("a");
  private static final KeyError REFUSED = KeyError.newBuilder().setAbort("not allowed").build();
  private static final LockInfo EXPIRED =
      LockInfo.newBuilder().setKey(KEY).setPrimaryLock(KEY).setLockVersion(5).setLockTtl(1).build();
  private static final KeyError LOCKED = KeyError.newBuilder().setLocked(EXPIRED).build();

  private final ScriptedCluster cluster = new ScriptedCluster();
  private final TxnClient client =
      cluster.client(TxnConfig.DEFAULT.withTimeout(Duration.ofSeconds(10)));

  private void answerStatusWith(CheckTxnStatusResponse.Builder status) {
    cluster.dropsDelayedTasks = true;
    cluster.respondWith(request -> {
      assertThat(cluster.requests(Object.class)).as("requests").hasSizeLessThan(500);
      return new Reply.Response<>(
          switch (request) {
            case GetRequest _ -> GetResponse.newBuilder().setError(LOCKED).build();
            case PessimisticLockRequest _ ->
                PessimisticLockResponse.newBuilder().addErrors(LOCKED).build();
            case CheckTxnStatusRequest _ -> status.build();
            case CheckSecondaryLocksRequest _ ->
                CheckSecondaryLocksResponse.newBuilder().setError(REFUSED).build();
            case ResolveLockRequest _ -> ResolveLockResponse.newBuilder().setError(REFUSED).build();
            default -> throw new AssertionError("not expected: " + request);
          });
    });
  }

  @Test
  void aRefusedCheckOfSecondaryLocksIsNoRollback() {
    var primary = EXPIRED.toBuilder().setUseAsyncCommit(true).addSecondaries(KEY.concat(KEY));
    answerStatusWith(CheckTxnStatusResponse.newBuilder().setLockTtl(1).setLockInfo(primary));
    assertThatThrownBy(() -> client.begin().get(KEY))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("not allowed");
    assertThat(cluster.requests(ResolveLockRequest.class)).isEmpty();
  }

  @Test
  void aRefusedStatusCheckFailsTheReadWithItsReason() {
    answerStatusWith(CheckTxnStatusResponse.newBuilder().setError(REFUSED));
    assertThatThrownBy(() -> client.begin().get(KEY))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("not allowed");
  }

  @Test
  void aRefusedRemovalFailsAWriterWithItsReason() {
    answerStatusWith(CheckTxnStatusResponse.newBuilder().setCommitVersion(6));
    assertThatThrownBy(() -> client.begin().lockOrThrow(List.of(KEY)))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("not allowed");
  }

  @Test
  void aTimeoutNamesTheLockAndNotTheLastCallToPd() {
    cluster.pdLatency = Duration.ofMillis(900);
    answerStatusWith(CheckTxnStatusResponse.newBuilder().setLockTtl(1).setLockInfo(EXPIRED));
    assertThatThrownBy(() -> client.begin().get(KEY))
        .hasMessageContaining("is locked by a running transaction");
  }

  /// A writer meets the locks in turn. Each stays until a request names its key.
  private void lockAfter(LockInfo... locks) {
    var remaining = new ArrayDeque<>(List.of(locks));
    cluster.dropsDelayedTasks = true;
    cluster.respondWith(request -> {
      if (request instanceof PessimisticRollbackRequest release && release.getKeysCount() > 0) {
        remaining.remove();
      }
      return switch (request) {
        case PessimisticLockRequest _ when !remaining.isEmpty() ->
            new Reply.Response<>(
                PessimisticLockResponse.newBuilder()
                    .addErrors(KeyError.newBuilder().setLocked(remaining.element()))
                    .build());
        case CheckTxnStatusRequest _ ->
            new Reply.Response<>(CheckTxnStatusResponse.getDefaultInstance());
        default -> ScriptedCluster.success(request);
      };
    });
    client.begin().lockOrThrow(List.of(KEY));
  }

  private static LockInfo pessimistic(long forUpdateTs) {
    return EXPIRED.toBuilder()
        .setLockType(Op.PessimisticLock)
        .setLockForUpdateTs(forUpdateTs)
        .build();
  }

  @Test
  void aLockThatARegionRequestHasLeftIsRemovedByKey() {
    lockAfter(pessimistic(6));
    assertThat(cluster.requests(PessimisticRollbackRequest.class))
        .map(PessimisticRollbackRequest::getKeysCount)
        .containsExactly(0, 1);
  }

  @Test
  void locksOfSeveralRequestsReleaseThoseWithTheirPrimaryKeyUpToTheCheck() {
    lockAfter(pessimistic(6), pessimistic(7));
    long laterTs = cluster.timestamp().orElseThrow();
    assertThat(cluster.requests(PessimisticRollbackRequest.class))
        .allMatch(request -> request.getCairnPrimary().equals(EXPIRED.getPrimaryLock()))
        .filteredOn(request -> request.getKeysCount() == 0)
        .map(PessimisticRollbackRequest::getForUpdateTs)
        .satisfiesExactly(
            first -> assertThat(first).isEqualTo(6),
            second -> assertThat(second).isStrictlyBetween(7L, laterTs));
  }

  @Test
  void theCheckOfAPessimisticLockDecidesNoLockWithAnotherPrimaryKey() {
    lockAfter(pessimistic(6), pessimistic(6).toBuilder().setPrimaryLock(KEY.concat(KEY)).build());
    assertThat(cluster.requests(CheckTxnStatusRequest.class)).hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReadBacksOffOnAnExpiredLockThatStays(boolean isPrimaryMissing) {
    var notFound = KeyError.newBuilder().setTxnNotFound(TxnNotFound.getDefaultInstance());
    answerStatusWith(
        isPrimaryMissing
            ? CheckTxnStatusResponse.newBuilder().setError(notFound)
            : CheckTxnStatusResponse.newBuilder().setLockTtl(1).setLockInfo(EXPIRED));
    assertThatThrownBy(() -> client.begin().get(KEY)).hasMessageContaining("is locked by");
    assertThat(cluster.requests(GetRequest.class)).hasSizeBetween(2, 100);
  }
}
