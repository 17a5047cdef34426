package dev.cairn.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.error.UndeterminedException;
import dev.cairn.client.routing.CallLimiter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import kvproto.tikvpb.BatchCommandsResponse.Response;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Futures while the application's code occupies all of the client's threads.
final class TxnFuturesTest {
  private static final int THREADS = 256;
  private static final int CALLS = 300;

  @RegisterExtension final FakeCluster cluster = new FakeCluster();
  private final CompletableFuture<Boolean> gate = new CompletableFuture<>();
  private final AtomicInteger started = new AtomicInteger();
  private final AtomicInteger finished = new AtomicInteger();

  @BeforeEach
  void answerGets() {
    cluster.store.script =
        request -> {
          if (!request.hasGet()) {
            return FakeStore.success(request);
          }
          var response = Response.newBuilder();
          response.getGetBuilder().setValue(request.getGet().getKey());
          return response.build();
        };
  }

  @AfterEach
  void openGate() {
    gate.complete(true);
  }

  /// Starts transactions that run `body` once the gate opens.
  private <T> List<CompletableFuture<T>> startAll(
      CairnClient client, Function<KvTransaction, T> body) {
    Function<KvTransaction, T> gated =
        txn -> {
          started.incrementAndGet();
          gate.join();
          try {
            return body.apply(txn);
          } finally {
            finished.incrementAndGet();
          }
        };
    return Stream.generate(() -> client.txn().transactAsync(gated)).limit(CALLS).toList();
  }

  private static void awaitAll(List<? extends CompletableFuture<?>> calls) {
    FakeCluster.until(() -> calls.stream().allMatch(CompletableFuture::isDone));
  }

  @Test
  void transactionsMayWaitForAsynchronousCalls() {
    var client = cluster.connect(builder -> builder.timeout(Duration.ofMinutes(5)));
    var calls =
        startAll(
            client,
            txn ->
                txn.getAsync("a").join().orElseThrow()
                    + client.txn().transactAsync(_ -> "b").join());
    FakeCluster.until(() -> started.get() == THREADS);
    gate.complete(true);
    awaitAll(calls);
    assertThat(calls).map(CompletableFuture::join).containsOnly("ab");
  }

  @Test
  void transactionsMayWaitForReadsThatACallbackStarts() {
    var client = cluster.connect(builder -> builder.timeout(Duration.ofMinutes(5)));
    var snapshot = client.txn().snapshot();
    var calls =
        startAll(
            client,
            _ -> snapshot.getAsync("a").thenComposeAsync(_ -> snapshot.getAsync("b")).join());
    FakeCluster.until(() -> started.get() == THREADS);
    gate.complete(true);
    awaitAll(calls);
    assertThat(calls).allSatisfy(call -> assertThat(call.join()).contains("b"));
  }

  @Test
  void anOpenTransactionDoesNotWaitForNewOnes() {
    var client = cluster.connect(builder -> builder.timeout(Duration.ofMinutes(5)));
    var open = client.txn().begin();
    var _ = startAll(client, _ -> true);
    FakeCluster.until(() -> started.get() == THREADS);
    assertThat(open.getAsync("a")).succeedsWithin(Duration.ofSeconds(30));
    open.put("a", "1");
    assertThat(open.commitAsync()).succeedsWithin(Duration.ofSeconds(30));
  }

  @Test
  void futuresEndAtTheTimeoutAndTheirTransactionsCannotCommit() {
    var client = cluster.connect(builder -> builder.timeout(Duration.ofMillis(500)));
    var calls =
        startAll(
            client,
            txn -> {
              txn.put("a", "1");
              return txn.commit();
            });
    awaitAll(calls);
    assertThat(calls)
        .map(CompletableFuture::exceptionNow)
        .hasOnlyElementsOfType(UnavailableException.class);
    gate.complete(true);
    FakeCluster.until(() -> finished.get() == started.get());
    assertThat(cluster.store.requests).isEmpty();
  }

  @Test
  void commitsOfLargeValuesTakeTurns() {
    var client = cluster.connect(builder -> builder.timeout(Duration.ofSeconds(2)));
    var value = "v".repeat(CallLimiter.LARGE_VALUE_BYTES);
    var commits = new ArrayList<CompletableFuture<Long>>();
    for (int i = 0; i < 60; i++) {
      var txn = client.txn().begin();
      txn.put("k" + i, value);
      commits.add(txn.commitAsync());
    }
    awaitAll(commits);
    assertThat(commits)
        .map(commit -> commit.exceptionNow().getMessage())
        .anyMatch(message -> message.startsWith("the commit was not sent"));
  }

  @Test
  void blockedCallbacksKeepNoFutureFromEnding() {
    var client = cluster.connect();
    var blocker = new Semaphore(0);
    int threads = Runtime.getRuntime().availableProcessors();
    cluster.store.requestsBeforeResponses = threads + 1;
    try {
      for (int i = 0; i < threads; i++) {
        var _ =
            client
                .raw()
                .async()
                .get("a")
                .thenRun(() -> {
                  started.incrementAndGet();
                  blocker.acquireUninterruptibly();
                });
      }
      var _ = client.raw().async().get("a");
      FakeCluster.until(() -> started.get() == threads);
      assertThat(client.raw().async().get("a")).succeedsWithin(Duration.ofSeconds(30));
    } finally {
      blocker.release(threads);
    }
  }

  @Test
  void futuresEndAtCloseWhateverTheirFunctionsDo() {
    var client = cluster.connect(builder -> builder.timeout(Duration.ofMinutes(5)));
    var committed =
        client
            .txn()
            .transactAsync(txn -> {
              txn.put("a", "1");
              txn.commit();
              started.incrementAndGet();
              return gate.join();
            });
    var calls = startAll(client, _ -> true);
    FakeCluster.until(() -> started.get() == THREADS);
    client.close();
    awaitAll(calls);
    assertThat(calls)
        .map(CompletableFuture::exceptionNow)
        .hasOnlyElementsOfType(UnavailableException.class);
    assertThatThrownBy(committed::join).hasCauseInstanceOf(UndeterminedException.class);
  }
}
