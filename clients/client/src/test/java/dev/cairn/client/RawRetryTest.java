package dev.cairn.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.client.error.ConflictException;
import dev.cairn.client.error.DeadlockException;
import dev.cairn.client.error.InterruptedCallException;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.error.UndeterminedException;
import dev.cairn.client.policy.BackoffPolicy;
import dev.cairn.client.policy.CircuitBreakerPolicy;
import dev.cairn.client.policy.RetryPolicy;
import io.grpc.Status;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import kvproto.errorpb.Error;
import kvproto.errorpb.NotLeader;
import kvproto.errorpb.RaftEntryTooLarge;
import kvproto.errorpb.ServerIsBusy;
import kvproto.errorpb.UndeterminedResult;
import kvproto.kvrpcpb.RawBatchPutResponse;
import kvproto.tikvpb.BatchCommandsResponse.Response;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Which raw requests are sent again, and what a failed call says about its effect.
final class RawRetryTest {
  @RegisterExtension final FakeCluster cluster = new FakeCluster();
  private final FakeStore store = cluster.store;

  private void assertUndeterminedAfterOneRequest(CairnClient client) {
    assertThatThrownBy(() -> client.retry(() -> client.raw().put("a", "1")))
        .isInstanceOf(UndeterminedException.class);
    assertThat(store.requests).hasSize(1);
  }

  @Test
  void writeIsSentOnceIfTheStreamEnds() {
    store.script =
        _ -> {
          throw Status.UNAVAILABLE.asRuntimeException();
        };
    assertUndeterminedAfterOneRequest(cluster.connect());
  }

  @Test
  void writeIsSentOnceIfItTimesOut() {
    // Without a breaker, since the reads may time out too while the connection is set up.
    var client =
        cluster.connect(builder ->
            builder
                .requestTimeout(FakeCluster.EXPIRING_TIMEOUT)
                .circuitBreaker(CircuitBreakerPolicy.DISABLED));
    client.raw().get("a");
    store.script = request -> request.hasRawPut() ? null : FakeStore.success(request);
    assertThatThrownBy(() -> client.raw().put("a", "1")).isInstanceOf(UndeterminedException.class);
    // The stream is ordered, so every put has arrived once this returns.
    client.raw().get("a");
    assertThat(store.requests).filteredOn(request -> request.hasRawPut()).hasSize(1);
  }

  @Test
  void writeIsSentOnceIfTheStoreDoesNotKnowItsResult() {
    store.script =
        _ ->
            FakeStore.failedPut(
                Error.newBuilder().setUndeterminedResult(UndeterminedResult.getDefaultInstance()));
    assertUndeterminedAfterOneRequest(cluster.connect());
  }

  @Test
  void emptyResponseIsNoSuccess() {
    store.script = _ -> Response.getDefaultInstance();
    assertUndeterminedAfterOneRequest(cluster.connect());
  }

  @Test
  void writeThatWasNotExecutedIsRetriedAndCounted() {
    store.script =
        request ->
            store.requests.size() > 2
                ? FakeStore.success(request)
                : FakeStore.failedPut(
                    Error.newBuilder().setNotLeader(NotLeader.getDefaultInstance()));
    cluster.connect().raw().put("a", "1");
    assertThat(store.requests).hasSize(3);
    var meters = cluster.meters;
    assertThat(meters.get("cairn.client.retries").tag("level", "request").counter().count())
        .isEqualTo(2);
    assertThat(
            meters
                .get("cairn.client.request.failures")
                .tag("reason", "not_leader")
                .counter()
                .count())
        .isEqualTo(2);
    assertThat(
            meters
                .get("cairn.client.calls")
                .tags("operation", "put", "outcome", "success")
                .timer()
                .count())
        .isEqualTo(1);
  }

  @Test
  void readIsRetriedIfTheStreamEnds() {
    store.script =
        request -> {
          if (store.requests.size() == 1) {
            throw Status.UNAVAILABLE.asRuntimeException();
          }
          return FakeStore.success(request);
        };
    assertThat(cluster.connect().raw().get("a")).contains("a");
    assertThat(store.requests).hasSize(2);
  }

  @Test
  void busyStoreEndsInATimeoutThatNamesTheCause() {
    var busy =
        FakeStore.failedPut(
            Error.newBuilder()
                .setMessage("too busy")
                .setServerIsBusy(ServerIsBusy.getDefaultInstance()));
    // Loads the classes, so that the timeout is spent on the call.
    cluster.connect().raw().put("a", "1");
    store.script = _ -> busy;
    // The first wait outlasts the call, so no request is in flight at the deadline.
    var client =
        cluster.connect(builder ->
            builder
                .timeout(FakeCluster.EXPIRING_TIMEOUT)
                .backoff(new BackoffPolicy(Duration.ofHours(1), Duration.ofHours(1))));
    assertThatThrownBy(() -> client.raw().put("a", "1"))
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining("too busy");
  }

  private static Response failedBatch() {
    return Response.newBuilder()
        .setRawBatchPut(RawBatchPutResponse.newBuilder().setError("bad pair"))
        .build();
  }

  @Test
  void partlyAppliedBatchIsUndetermined() {
    store.script =
        request ->
            request.getRawBatchPut().getContext().getRegionId() == 1
                ? FakeStore.success(request)
                : failedBatch();
    var raw = cluster.connect().raw();
    assertThatThrownBy(() -> raw.batchPut(Map.of("a", "1", "z", "2")))
        .isInstanceOf(UndeterminedException.class)
        .hasMessageContaining("bad pair");
  }

  @Test
  void batchWithoutEffectIsRejected() {
    store.script = _ -> failedBatch();
    var raw = cluster.connect().raw();
    assertThatThrownBy(() -> raw.batchPut(Map.of("a", "1", "z", "2")))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("bad pair");
  }

  @Test
  void aMethodThatTheStoreLacksIsRejectedWithItsStatus() {
    var raw = cluster.connect().raw();
    // A large request gets its own RPC, and the fake store serves only BatchCommands.
    assertThatThrownBy(() -> raw.put("a", "v".repeat(300_000)))
        .isInstanceOfSatisfying(
            RejectedException.class,
            e ->
                assertThat(Status.fromThrowable(e).getCode()).isEqualTo(Status.Code.UNIMPLEMENTED));
  }

  @Test
  void batchThatIsTooLargeIsHalved() {
    var error = Error.newBuilder().setRaftEntryTooLarge(RaftEntryTooLarge.getDefaultInstance());
    var tooLarge =
        Response.newBuilder()
            .setRawBatchPut(RawBatchPutResponse.newBuilder().setRegionError(error))
            .build();
    store.script =
        request ->
            request.getRawBatchPut().getPairsCount() > 2 ? tooLarge : FakeStore.success(request);
    cluster.connect().raw().batchPut(Map.of("a", "", "b", "", "c", "", "d", ""));
    assertThat(store.requests)
        .map(request ->
            request.getRawBatchPut().getPairsList().stream()
                .map(pair -> pair.getKey().toStringUtf8())
                .collect(Collectors.joining()))
        .containsExactly("abcd", "ab", "cd");
  }

  @Test
  void retryPolicyRepeatsOnlyFailuresWithoutEffect() {
    var policy = new RetryPolicy(3, new BackoffPolicy(Duration.ofMillis(1), Duration.ofMillis(1)));
    var client = cluster.connect(builder -> builder.retryPolicy(policy));
    assertThat(attempts(client, new UnavailableException("", null))).isEqualTo(4);
    assertThat(attempts(client, new ConflictException("", null))).isEqualTo(4);
    assertThat(attempts(client, new DeadlockException("", null))).isEqualTo(4);
    assertThat(attempts(client, new UndeterminedException("", null))).isEqualTo(1);
    assertThat(attempts(client, new RejectedException("", null))).isEqualTo(1);
    assertThat(attempts(client, new InterruptedCallException("", null))).isEqualTo(1);
    assertThat(
            cluster.meters.get("cairn.client.retries").tag("level", "operation").counter().count())
        .isEqualTo(9);
  }

  private static int attempts(CairnClient client, RuntimeException failure) {
    var attempts = new AtomicInteger();
    Runnable operation =
        () -> {
          attempts.incrementAndGet();
          throw failure;
        };
    assertThatThrownBy(() -> client.retry(operation)).isSameAs(failure);
    return attempts.get();
  }
}
