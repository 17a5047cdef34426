package dev.cairn.client;

import static dev.cairn.client.FakeCluster.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.lock.Lease;
import dev.cairn.client.lock.Locks;
import dev.cairn.client.saga.Coordinator;
import dev.cairn.client.saga.RunState;
import dev.cairn.client.saga.Saga;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import kvproto.kvrpcpb.CommitResponse;
import kvproto.kvrpcpb.PessimisticRollbackResponse;
import kvproto.kvrpcpb.TxnHeartBeatResponse;
import kvproto.tikvpb.BatchCommandsRequest.Request;
import kvproto.tikvpb.BatchCommandsResponse.Response;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

/// What must keep working while no virtual thread can run.
@Isolated
@Timeout(60)
final class BusyCarriersTest {
  @RegisterExtension final FakeCluster cluster = new FakeCluster();

  private final Map<ByteString, ByteString> data = new ConcurrentHashMap<>();

  @BeforeEach
  void serveTransactions() {
    cluster.store.script = this::respond;
  }

  /// A store without versions, locks or deletions.
  private Response respond(Request request) {
    var response = Response.newBuilder();
    switch (request.getCmdCase()) {
      case GET -> {
        var value = data.get(request.getGet().getKey());
        response
            .getGetBuilder()
            .setNotFound(value == null)
            .setValue(value == null ? ByteString.EMPTY : value);
      }
      case PREWRITE -> {
        var prewrite = request.getPrewrite();
        prewrite.getMutationsList().forEach(write -> data.put(write.getKey(), write.getValue()));
        if (prewrite.getTryOnePc()) {
          return FakeStore.success(request);
        }
        response.getPrewriteBuilder().setMinCommitTs(prewrite.getMinCommitTs());
      }
      case PESSIMISTICLOCK ->
          response.getPessimisticLockBuilder().addValues(ByteString.EMPTY).addNotFounds(true);
      case PESSIMISTICROLLBACK ->
          response.setPessimisticRollback(PessimisticRollbackResponse.getDefaultInstance());
      case COMMIT -> response.setCommit(CommitResponse.getDefaultInstance());
      case TXNHEARTBEAT -> response.setTxnHeartBeat(TxnHeartBeatResponse.getDefaultInstance());
      default -> throw new AssertionError("not expected: " + request);
    }
    return response.build();
  }

  private void awaitRequests(int count, Predicate<Request> kind) {
    until(() -> cluster.store.requests.stream().filter(kind).count() >= count);
  }

  /// Acquires a lock of one second, which a slow machine may need several attempts for.
  private static Lease shortLease(CairnClient client) {
    var locks = Locks.of(client.txn(), "ann").withLease(Duration.ofSeconds(1));
    var attempts = new AtomicInteger();
    return await()
        .atMost(Duration.ofSeconds(30))
        .pollDelay(Duration.ZERO)
        .ignoreException(UnavailableException.class)
        .until(() -> locks.tryAcquire("job" + attempts.incrementAndGet()), Optional::isPresent)
        .orElseThrow();
  }

  @Test
  void aNewClientConnectsAndWritesToSeveralRegions() {
    try (var _ = new BusyCarriers()) {
      cluster
          .connect()
          .txn()
          .execute(txn -> {
            txn.put("a", txn.get("b").orElse("1"));
            txn.put("z", "2");
          });
      assertThat(data).hasSize(2);
    }
  }

  @Test
  void aLeaderIsElectedLeavesNoLocksAndRenewsItsLease() {
    // The two keys of the lock lie in different Regions, so only a renewal uses 1PC.
    cluster.pd.scannedRegions =
        List.of(FakeCluster.region(1, "", "x/m"), FakeCluster.region(2, "x/m", ""));
    var locks =
        Locks.of(cluster.connect().txn(), "ann").withPrefix("x/").withLease(Duration.ofSeconds(6));
    var elected = new CompletableFuture<Lease>();
    try (var _ = new BusyCarriers();
        var _ = locks.elect("job", elected::complete)) {
      until(elected::isDone);
      awaitRequests(2, Request::hasCommit);
      awaitRequests(1, request -> request.getPrewrite().getTryOnePc());
    }
  }

  @Test
  void aLeaseEndsWhenItsStoreHangs() {
    var lease = shortLease(cluster.connect(builder -> builder.timeout(Duration.ofSeconds(2))));
    try (var _ = new BusyCarriers()) {
      cluster.store.hang();
      until(lease.whenEnded()::isDone);
      assertThat(lease.isHeld()).isFalse();
    }
  }

  @Test
  void aLeaseEndsWithItsClient() {
    var client = cluster.connect();
    var lease =
        Locks.of(client.txn(), "ann")
            .withLease(Duration.ofHours(1))
            .tryAcquire("job")
            .orElseThrow();
    try (var _ = new BusyCarriers()) {
      client.close();
      until(lease.whenEnded()::isDone);
      assertThat(lease.isHeld()).isFalse();
    }
  }

  @Test
  void aRunRenewsItsLease() {
    var saga =
        Saga.named("order")
            .step(
                "wait",
                _ -> {
                  try (var _ = new BusyCarriers()) {
                    cluster.store.requests.clear();
                    awaitRequests(2, Request::hasPrewrite);
                  }
                },
                _ -> {});
    var coordinator =
        Coordinator.builder(cluster.connect()).lease(Duration.ofMillis(150)).register(saga).build();

    assertThat(coordinator.run(saga, "1", "").state()).isEqualTo(RunState.COMPLETED);
  }

  @Test
  void aTransactionSendsHeartbeats() {
    var client = cluster.connect(builder -> builder.lockTtl(Duration.ofMillis(300)));
    try (var txn = client.txn().beginPessimistic()) {
      txn.put("a", "1");
      try (var _ = new BusyCarriers()) {
        cluster.store.requests.clear();
        awaitRequests(2, Request::hasTxnHeartBeat);
      }
    }
  }
}
