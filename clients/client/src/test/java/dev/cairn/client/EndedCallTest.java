package dev.cairn.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.error.InterruptedCallException;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.error.UndeterminedException;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.client.internal.ConnectionConfig;
import dev.cairn.client.internal.MicrometerMetrics;
import dev.cairn.client.internal.transport.SendOutcome;
import dev.cairn.client.policy.CircuitBreakerPolicy;
import dev.cairn.client.routing.RequestPolicy;
import dev.cairn.rpc.channel.EventLoops;
import dev.cairn.rpc.tls.Tls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import kvproto.kvrpcpb.RawGetRequest;
import kvproto.tikvpb.TikvGrpc;
import org.assertj.core.api.Assertions;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Calls that an interrupt or the close of the client ends.
final class EndedCallTest {
  @RegisterExtension final FakeCluster cluster = new FakeCluster();

  /// Interrupts `call` once the store has its request, and returns what it throws.
  private Throwable interrupt(Runnable call) throws InterruptedException {
    cluster.store.hang();
    var task =
        new FutureTask<>(() -> {
          var thrown = Assertions.catchThrowable(call::run);
          assertThat(Thread.interrupted()).as("the interrupt flag").isTrue();
          return thrown;
        });
    var caller = Thread.ofPlatform().start(task);
    FakeCluster.until(() -> !cluster.store.requests.isEmpty());
    caller.interrupt();
    caller.join();
    return task.resultNow();
  }

  @Test
  void interruptedReadHadNoEffect() throws InterruptedException {
    var client = cluster.connect();
    assertThat(interrupt(() -> client.raw().get("a"))).isInstanceOf(InterruptedCallException.class);
  }

  @Test
  void interruptedWriteIsUndetermined() throws InterruptedException {
    var client = cluster.connect();
    assertThat(interrupt(() -> client.raw().put("a", "1")))
        .isInstanceOf(UndeterminedException.class);
  }

  @Test
  void interruptedCommitIsUndetermined() throws InterruptedException {
    var client = cluster.connect();
    assertThat(interrupt(() -> client.txn().execute(txn -> txn.put("a", "1"))))
        .isInstanceOf(UndeterminedException.class);
  }

  @Test
  void interruptedThreadSendsNothing() {
    var client = cluster.connect();
    Thread.currentThread().interrupt();
    try {
      assertThatThrownBy(() -> client.raw().put("a", "1"))
          .isInstanceOf(InterruptedCallException.class);
      assertThatThrownBy(() -> client.txn().execute(txn -> txn.put("a", "1")))
          .isInstanceOf(InterruptedCallException.class);
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }
    client.raw().get("a");
    assertThat(cluster.store.requests).hasSize(1);
  }

  @Test
  void closeEndsCallsInFlight() {
    var client = cluster.connect();
    cluster.store.hang();
    var read = client.raw().async().get("a");
    var write = client.raw().async().put("a", "1");
    var txnRead = client.txn().transactAsync(txn -> txn.get("a"));
    var transaction = client.txn().begin();
    transaction.put("a", "1");
    var commit = transaction.commitAsync();
    FakeCluster.until(() -> cluster.store.requests.size() == 4);
    client.close();
    assertThatThrownBy(read::join)
        .cause()
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining("closed");
    assertThatThrownBy(txnRead::join)
        .cause()
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining("closed");
    assertThatThrownBy(write::join).hasCauseInstanceOf(UndeterminedException.class);
    assertThatThrownBy(commit::join).hasCauseInstanceOf(UndeterminedException.class);
  }

  @Test
  void closeEndsCallsThatWaitForPd() {
    var client = cluster.connect();
    cluster.pd.gate = new CompletableFuture<>();
    var write = client.raw().async().put("a", "1");
    var txnRead = client.txn().transactAsync(txn -> txn.get("a"));
    FakeCluster.until(
        () -> cluster.pd.storeLookups.get() > 0 && !cluster.pd.timestampBatches.isEmpty());
    client.close();
    assertThatThrownBy(write::join).hasCauseInstanceOf(UnavailableException.class);
    assertThatThrownBy(txnRead::join).hasCauseInstanceOf(UnavailableException.class);
  }

  @Test
  void aVirtualThreadWaitsForPdOnlyUntilItsDeadline() {
    var client = cluster.connect(builder -> builder.timeout(Duration.ofMillis(200)));
    cluster.pd.gate = new CompletableFuture<>();
    var timestamp = new FutureTask<>(() -> client.txn().snapshot());
    Thread.startVirtualThread(timestamp);
    assertThatThrownBy(timestamp::get)
        .cause()
        .isInstanceOfSatisfying(
            UnavailableException.class,
            failure -> assertThat(failure.code()).isEqualTo(ErrorCode.PD_UNREACHABLE));
  }

  @RepeatedTest(5)
  void everyCallThatRacesWithCloseCompletes() {
    var client = cluster.connect();
    var calls = new ArrayList<CompletableFuture<?>>();
    var closed = client.raw().async().get("a").thenRunAsync(client::close);
    assertThatIllegalStateException()
        .isThrownBy(() -> {
          while (true) {
            calls.add(client.raw().async().put("a", "1"));
            calls.add(
                client
                    .txn()
                    .transactAsync(txn -> {
                      txn.put("a", "1");
                      return true;
                    }));
            Thread.sleep(Duration.ofNanos(100_000));
          }
        });
    closed.join();
    FakeCluster.until(() -> calls.stream().allMatch(CompletableFuture::isDone));
  }

  @Test
  void requestAfterCloseRegistersNoGauge() {
    var config =
        new ConnectionConfig(
            List.of(cluster.pd.address()),
            Duration.ofMinutes(1),
            Tls.NONE,
            RequestPolicy.DEFAULT,
            CircuitBreakerPolicy.DEFAULT,
            new MicrometerMetrics(cluster.meters, "test"),
            List.of());
    var connection =
        ClusterConnection.connect(config, config.timeout(), EventLoops.open("cairn-test", 1));
    connection.close();
    var delivery =
        connection
            .transport()
            .send(
                1,
                TikvGrpc.getRawGetMethod(),
                RawGetRequest.getDefaultInstance(),
                config.timeout());
    assertThat(delivery.join().outcome()).isEqualTo(SendOutcome.Outcome.NOT_SENT);
    assertThat(cluster.meters.find("cairn.client.breaker.state").gauges()).isEmpty();
  }

  @Test
  void closedClientRefusesEveryCall() {
    var client = cluster.connect();
    var transaction = client.txn().begin();
    var snapshot = client.txn().snapshot();
    var scan = client.raw().scan(Range.all());
    client.close();
    List<ThrowingCallable> calls =
        List.of(
            () -> client.raw().get("a"),
            () -> client.raw().async().get("a").join(),
            () -> client.txn().begin(),
            () -> client.retry(() -> {}),
            () -> snapshot.get("a"),
            transaction::commit,
            scan::toList);
    calls.forEach(call ->
        assertThatIllegalStateException().isThrownBy(call).withMessage("the client is closed"));
    transaction.close();
  }
}
