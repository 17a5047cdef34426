package dev.cairn.server.grpc;

import static dev.cairn.server.grpc.GrpcTestServer.bytes;
import static dev.cairn.server.grpc.GrpcTestServer.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.RegionError;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import kvproto.kvrpcpb.GetRequest;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.RawGetRequest;
import kvproto.tikvpb.TikvGrpc;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Requests to a store whose disk does not respond. All share one connection and so one event loop.
final class HungDiskTest {
  private final GrpcTestServer store = new GrpcTestServer();
  private final TikvGrpc.TikvFutureStub client =
      TikvGrpc.newFutureStub(store.channel).withDeadlineAfter(1, TimeUnit.MINUTES);

  HungDiskTest() {
    store.timestamp = 100;
    store.kv.disk = new CompletableFuture<>();
    store.kv.isCold = key -> key.bytes()[0] == 'c';
  }

  @AfterEach
  void close() {
    store.kv.disk.complete(true);
    store.close();
    assertThat(store.unexpected).isEmpty();
  }

  private static RawGetRequest rawGet(String key) {
    return RawGetRequest.newBuilder().setContext(context()).setKey(bytes(key)).build();
  }

  private static PrewriteRequest commit(String... keys) {
    var request =
        PrewriteRequest.newBuilder()
            .setContext(context())
            .setStartVersion(10)
            .setPrimaryLock(bytes(keys[0]))
            .setTryOnePc(true);
    for (String key : keys) {
      request.addMutations(Mutation.newBuilder().setKey(bytes(key)).setValue(bytes("value")));
    }
    return request.build();
  }

  private void awaitBlockedReads(int count) {
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> store.kv.disk.getNumberOfDependents() == count);
  }

  @Test
  void cacheHitsAreServedWhileMissesWait() throws ExecutionException, InterruptedException {
    var raw = client.rawGet(rawGet("cold"));
    var txn =
        client.kvGet(
            GetRequest.newBuilder()
                .setContext(context())
                .setKey(bytes("cold"))
                .setVersion(5)
                .build());
    awaitBlockedReads(2);
    assertThat(client.rawGet(rawGet("hot")).get().getNotFound()).isTrue();
    store.kv.disk.complete(true);
    assertThat(raw.get().getNotFound()).isTrue();
    assertThat(txn.get().getNotFound()).isTrue();
  }

  @Test
  void aCommandThatMissesKeepsItsLatchesAndRunsAgain()
      throws ExecutionException, InterruptedException {
    var first = client.kvPrewrite(commit("before", "cold"));
    awaitBlockedReads(1);
    var second = client.kvPrewrite(commit("before").toBuilder().setStartVersion(9).build());
    assertThat(client.kvPrewrite(commit("hot")).get().getOnePcCommitTs()).isPositive();
    store.kv.disk.complete(true);
    assertThat(first.get().getOnePcCommitTs()).isPositive();
    assertThat(second.get().getErrors(0).hasConflict()).isTrue();
  }

  @Test
  void aStuckRequestFailsAndItsRetryIsRedirectedPastItsLatches()
      throws ExecutionException, InterruptedException {
    var stuck = client.kvPrewrite(commit("cold"));
    awaitBlockedReads(1);
    store.kv.redirect = new RegionError.NotLeader(2, new Peer(8, 9, ScriptedKv.LEADER.role()));
    assertThat(
            client
                .kvPrewrite(commit("cold"))
                .get()
                .getRegionError()
                .getNotLeader()
                .getLeader()
                .getStoreId())
        .isEqualTo(9);
    store.inFlight.abort(region -> region == 2);
    assertThatThrownBy(stuck::get).hasMessageContainingAll("UNAVAILABLE", "may still take effect");

    // Until a leader is known, a retry must not look like a definite failure either.
    for (var error : List.of(new RegionError.NotLeader(2, null), new RegionError.StaleCommand())) {
      store.kv.redirect = error;
      assertThatThrownBy(client.kvPrewrite(commit("cold"))::get)
          .hasMessageContaining("UNAVAILABLE");
    }
  }
}
