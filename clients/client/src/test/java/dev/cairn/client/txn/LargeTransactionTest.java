package dev.cairn.client.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.client.error.ConflictException;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.routing.Router;
import dev.cairn.client.txn.TxnCluster.Reply;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import kvproto.errorpb.Error;
import kvproto.errorpb.RaftEntryTooLarge;
import kvproto.kvrpcpb.BatchGetRequest;
import kvproto.kvrpcpb.BatchGetResponse;
import kvproto.kvrpcpb.BatchRollbackRequest;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.GetResponse;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.KvPair;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.PessimisticLockRequest;
import kvproto.kvrpcpb.PessimisticLockResponse;
import kvproto.kvrpcpb.PessimisticRollbackRequest;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.PrewriteResponse;
import kvproto.kvrpcpb.WriteConflict;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Transactions that need many requests in one Region.
final class LargeTransactionTest {
  private static final ByteString VALUE = ByteString.copyFrom(new byte[100_000]);
  private static final ByteString LONG_KEY = ByteString.copyFromUtf8("a".repeat(8_000));
  private static final Reply<?> TOO_LARGE =
      new Reply.Response<>(
          PrewriteResponse.newBuilder()
              .setRegionError(
                  Error.newBuilder()
                      .setMessage("raft entry is too large")
                      .setRaftEntryTooLarge(RaftEntryTooLarge.getDefaultInstance()))
              .build());

  private final ScriptedCluster cluster = new ScriptedCluster();
  private final Transaction transaction = cluster.client(TxnConfig.DEFAULT).begin();

  @BeforeEach
  void dropHeartbeats() {
    cluster.dropsDelayedTasks = true;
    cluster.respondWith(LargeTransactionTest::success);
  }

  /// The value of each locked key is the key.
  private static Reply<?> success(Object request) {
    if (!(request instanceof PessimisticLockRequest lock)) {
      return ScriptedCluster.success(request);
    }
    var response = PessimisticLockResponse.newBuilder();
    lock.getMutationsList().forEach(one -> response.addValues(one.getKey()).addNotFounds(false));
    return new Reply.Response<>(response.build());
  }

  private void answerPrewrites(Function<PrewriteRequest, Reply<?>> script) {
    cluster.respondWith(request ->
        request instanceof PrewriteRequest prewrite ? script.apply(prewrite) : success(request));
  }

  private static List<ByteString> keys(int count) {
    return IntStream.range(0, count).mapToObj(i -> ByteString.copyFromUtf8("b" + i)).toList();
  }

  private List<ByteString> prewrittenKeys() {
    return cluster.requests(PrewriteRequest.class).stream()
        .flatMap(request -> request.getMutationsList().stream().map(Mutation::getKey))
        .toList();
  }

  @Test
  void theTimeoutLimitsOnlyTheTimeWithoutProgress() {
    var keys = keys(300);
    keys.forEach(key -> transaction.put(key, VALUE));
    cluster.respondWith(request -> {
      cluster.pause(Duration.ofSeconds(2));
      return success(request);
    });
    assertThat(transaction.commit()).isInstanceOf(CommitOutcome.Committed.class);
    assertThat(cluster.requests(CommitRequest.class))
        .flatMap(CommitRequest::getKeysList)
        .containsAll(keys);
  }

  @Test
  void readsExtendTheCallThatEnclosesThem() {
    var call =
        new Router(cluster.clock, SystemEnv.create().random()).deadlineIn(Duration.ofSeconds(20));
    var reader = cluster.client(TxnConfig.DEFAULT).within(call).begin();
    cluster.respondWith(_ -> {
      cluster.pause(Duration.ofSeconds(1));
      return new Reply.Response<>(GetResponse.newBuilder().setValue(VALUE).build());
    });
    keys(50).forEach(reader::get);
    cluster.pause(Duration.ofSeconds(20));
    assertThatThrownBy(() -> reader.get(LONG_KEY)).isInstanceOf(UnavailableException.class);
  }

  @Test
  void withoutProgressItTimesOutAndRollsBack() {
    keys(200).forEach(key -> transaction.put(key, VALUE));
    answerPrewrites(request ->
        cluster.requests(PrewriteRequest.class).size() < 10
            ? success(request)
            : new Reply.NoResponse<>());
    assertThatThrownBy(transaction::commitOrThrow).isInstanceOf(UnavailableException.class);
    assertThat(cluster.requests(BatchRollbackRequest.class))
        .flatMap(BatchRollbackRequest::getKeysList)
        .containsAll(prewrittenKeys());
  }

  @Test
  void thePrimaryKeyIsPrewrittenFirstAndIsShort() {
    transaction.put(LONG_KEY, ByteString.EMPTY);
    keys(20_000).forEach(key -> transaction.put(key, ByteString.EMPTY));
    transaction.commitOrThrow();
    var first = cluster.requests(PrewriteRequest.class).getFirst();
    assertThat(first.getPrimaryLock().size()).isLessThan(10);
    assertThat(first.getMutationsList())
        .map(Mutation::getKey)
        .containsExactly(first.getPrimaryLock());
  }

  @Test
  void aLongPrimaryKeyCountsForEachLock() {
    var keys = keys(1_000);
    transaction.lockOrThrow(List.of(LONG_KEY));
    transaction.lockOrThrow(keys);
    keys.forEach(key -> transaction.put(key, key));
    transaction.commitOrThrow();
    int keysMax = RegionGroups.REQUEST_BYTES_MAX / LONG_KEY.size();
    assertThat(cluster.requests(PessimisticLockRequest.class))
        .allMatch(request -> request.getMutationsCount() <= keysMax);
    assertThat(cluster.requests(PrewriteRequest.class))
        .allMatch(request -> request.getMutationsCount() <= keysMax);
  }

  @Test
  void aPrewriteThatIsTooLargeIsHalved() {
    keys(8).forEach(key -> transaction.put(key, VALUE));
    answerPrewrites(request -> request.getMutationsCount() > 2 ? TOO_LARGE : success(request));
    transaction.commitOrThrow();
    assertThat(cluster.requests(PrewriteRequest.class))
        .map(PrewriteRequest::getMutationsCount)
        .containsExactly(8, 4, 2, 2, 4, 2, 2);
  }

  @Test
  void oneValueThatIsTooLargeIsRejected() {
    keys(8).forEach(key -> transaction.put(key, VALUE));
    answerPrewrites(_ -> TOO_LARGE);
    assertThatThrownBy(transaction::commitOrThrow)
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("raft entry is too large");
  }

  @Test
  void aLockRequestWhoseResponseIsTooLargeIsHalved() {
    var refusal = KeyError.newBuilder().setAbort("the response would exceed 1 byte");
    cluster.respondWith(request ->
        request instanceof PessimisticLockRequest lock && lock.getMutationsCount() > 3
            ? new Reply.Response<>(PessimisticLockResponse.newBuilder().addErrors(refusal).build())
            : success(request));
    assertThat(transaction.lockOrThrow(keys(17))).containsOnlyKeys(keys(17));
  }

  @Test
  void aCloseEndsThePrewritesAndRollsThemBack() {
    keys(100).forEach(key -> transaction.put(key, VALUE));
    answerPrewrites(request -> {
      cluster.isClosing = cluster.requests(PrewriteRequest.class).size() >= 3;
      return success(request);
    });
    assertThatThrownBy(transaction::commitOrThrow).hasMessage("the client is closed");
    assertThat(cluster.requests(PrewriteRequest.class)).hasSize(3);
    assertThat(cluster.requests(BatchRollbackRequest.class))
        .flatMap(BatchRollbackRequest::getKeysList)
        .containsExactlyInAnyOrderElementsOf(prewrittenKeys());
  }

  @Test
  void anUnavailableRegionKeepsNoLocksInTheOthers() {
    var inSecondRegion = ByteString.copyFromUtf8("z");
    transaction.lockOrThrow(keys(50_000));
    transaction.lockOrThrow(List.of(inSecondRegion));
    cluster.respondWith(request ->
        request instanceof PessimisticRollbackRequest release
                && release.getContext().getRegionId() == 1
            ? new Reply.NoResponse<>()
            : success(request));
    transaction.rollback();
    assertThat(cluster.requests(PessimisticRollbackRequest.class))
        .anyMatch(request -> request.getKeysList().contains(inSecondRegion));
  }

  @Test
  void aBatchGetOfLargeValuesGoesOnWhileItMakesProgress() {
    var tooLarge =
        BatchGetResponse.newBuilder().setError(KeyError.newBuilder().setAbort("too large"));
    var value = ByteString.copyFrom(new byte[2 << 20]);
    cluster.respondWith(request -> {
      cluster.pause(Duration.ofSeconds(1));
      var keys = ((BatchGetRequest) request).getKeysList();
      var pair = KvPair.newBuilder().setKey(keys.getFirst()).setValue(value);
      return new Reply.Response<>(
          keys.size() > 1
              ? tooLarge.build()
              : BatchGetResponse.newBuilder().addPairs(pair).build());
    });
    assertThat(transaction.getAll(keys(32))).hasSize(32);
  }

  @Test
  void aFailedTransactionRollsBackExactlyTheKeysThatItHasSent() {
    transaction.startTs();
    keys(300).forEach(key -> transaction.put(key, VALUE));
    var conflict = KeyError.newBuilder().setConflict(WriteConflict.getDefaultInstance());
    answerPrewrites(request ->
        cluster.requests(PrewriteRequest.class).size() < 4
            ? success(request)
            : new Reply.Response<>(PrewriteResponse.newBuilder().addErrors(conflict).build()));
    assertThatThrownBy(transaction::commitOrThrow).isInstanceOf(ConflictException.class);
    assertThat(cluster.requests(BatchRollbackRequest.class))
        .flatMap(BatchRollbackRequest::getKeysList)
        .containsExactlyInAnyOrderElementsOf(prewrittenKeys());
  }
}
