package dev.cairn.server.feature.quota;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.cairn.base.testing.ManualClock;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.server.admission.MemoryQuota;
import dev.cairn.server.grpc.GrpcTestServer;
import dev.cairn.server.grpc.access.ErrorResponses;
import dev.cairn.server.handler.Cost;
import dev.cairn.server.handler.RequestLimiter;
import dev.cairn.server.handler.Rpc;
import dev.cairn.server.handler.RpcTable;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import kvproto.cairnpb.Tenant;
import kvproto.cairnpb.TenantShare;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.CommitResponse;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.GetRequest;
import kvproto.kvrpcpb.GetResponse;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.PrewriteResponse;
import kvproto.kvrpcpb.RawGetRequest;
import kvproto.kvrpcpb.RawGetResponse;
import kvproto.kvrpcpb.RawPutRequest;
import kvproto.kvrpcpb.RawPutResponse;
import kvproto.kvrpcpb.RawScanRequest;
import kvproto.kvrpcpb.RawScanResponse;
import kvproto.kvrpcpb.TxnHeartBeatRequest;
import kvproto.kvrpcpb.TxnHeartBeatResponse;
import kvproto.tikvpb.TikvGrpc;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class TenantLimiterTest {
  private static final RpcTable RPCS = GrpcTestServer.allRpcs();
  private static final ByteString KEY = ByteString.copyFromUtf8("r\0\0\7key");
  private static final Message PUT =
      RawPutRequest.newBuilder().setKey(KEY).setValue(ByteString.copyFrom(new byte[1012])).build();

  private static final ByteString TXN_KEY = ByteString.copyFromUtf8("x\0\0\7key");
  private static final Context RENEWAL =
      Context.newBuilder().setRequestSource("cairn_lease_renewal").build();

  private final ManualClock clock = new ManualClock();
  private final List<Runnable> delayed = new ArrayList<>();
  private final MemoryQuota memory = new MemoryQuota("waiting", 64 << 20, clock);
  private final TenantLimiter limiter =
      new TenantLimiter(
          new TenantLimiter.Dependencies(
              clock, RawFormat.V2, () -> "app", memory, (_, task) -> delayed.add(task)),
          new PrometheusRegistry());
  private int served;
  private int rejected;

  @BeforeEach
  void setQuota() {
    limiter.update(
        List.of(
            TenantShare.newBuilder()
                .setTenant(Tenant.newBuilder().setKeyspace(7))
                .setUnitsPerSecond(200)
                .build()));
  }

  @SuppressWarnings("unchecked") // the row is found by the request's type
  private void send(Message request, Message response) {
    limiter.admit(
        (Rpc<?, Message, Message>) RPCS.forRequest(request.getDescriptorForType()),
        request,
        new RequestLimiter.Limited<>() {
          @Override
          public void run(Consumer<Message> onResponse) {
            served++;
            onResponse.accept(response);
          }

          @Override
          public void reject(RegionError error) {
            rejected++;
          }
        });
  }

  @Test
  void tenTimesTheQuotaGetsTheQuota() {
    for (int i = 0; i < 100_000; i++) {
      clock.advance(Duration.ofMillis(1));
      send(PUT, RawPutResponse.getDefaultInstance());
    }
    delayed.forEach(Runnable::run);

    assertThat(served).as("puts of two units in 100 s").isBetween(10_000, 10_200);
    assertThat(served + rejected).isEqualTo(100_000);
    assertThat(memory.inFlightBytes()).isZero();
  }

  @Test
  void aLargeResponseIsPaidAfterwardsButCommitsAndOtherKeyspacesPass() {
    var get = RawGetRequest.newBuilder().setKey(KEY);
    send(
        get.build(),
        RawGetResponse.newBuilder().setValue(ByteString.copyFrom(new byte[20 << 20])).build());
    send(
        RawScanRequest.newBuilder().setStartKey(KEY).setEndKey(KEY).setLimit(256).build(),
        RawScanResponse.getDefaultInstance());
    assertThat(rejected).isOne();

    send(CommitRequest.newBuilder().addKeys(KEY).build(), CommitResponse.getDefaultInstance());
    send(
        get.setKey(ByteString.copyFromUtf8("r\0\0\6key")).build(),
        RawGetResponse.getDefaultInstance());
    assertThat(served).isEqualTo(3);
  }

  @Test
  void aRequestIsExpectedToCostWhatItsKindDidBefore() {
    var get = RawGetRequest.newBuilder().setKey(KEY).build();
    var hundredUnits =
        RawGetResponse.newBuilder().setValue(ByteString.copyFrom(new byte[6400 << 10])).build();
    for (int i = 0; i < 100; i++) {
      send(get, hundredUnits);
    }

    assertThat(served + delayed.size()).isEqualTo(3);
  }

  private static PrewriteRequest.Builder prewrite(long startTs, int kibibytes) {
    return PrewriteRequest.newBuilder()
        .setStartVersion(startTs)
        .setPrimaryLock(TXN_KEY)
        .addMutations(
            Mutation.newBuilder()
                .setKey(TXN_KEY)
                .setValue(ByteString.copyFrom(new byte[kibibytes << 10])));
  }

  private boolean isAdmitted(Message request, Message response) {
    int before = rejected;
    send(request, response);
    return rejected == before;
  }

  private boolean isAdmitted(PrewriteRequest.Builder prewrite) {
    return isAdmitted(prewrite.build(), PrewriteResponse.getDefaultInstance());
  }

  private boolean isGetAdmitted(Context context) {
    return isAdmitted(
        GetRequest.newBuilder().setContext(context).setKey(TXN_KEY).build(),
        GetResponse.getDefaultInstance());
  }

  private void oweSeconds(int seconds) {
    assertThat(isAdmitted(prewrite(1, 200 * (seconds + 1)))).isTrue();
  }

  @Test
  void smallRequestsPassALargeDebt() {
    oweSeconds(70);

    assertThat(isGetAdmitted(Context.getDefaultInstance())).isTrue();
    assertThat(isAdmitted(prewrite(2, 1))).isTrue();
    assertThat(isAdmitted(prewrite(3, 9))).isFalse();
    assertThat(isAdmitted(prewrite(3, 9).setContext(RENEWAL))).isFalse();
  }

  @Test
  void renewalsAndHeartbeatsPassALargeDebtAndAFloodOfSmallRequests() {
    oweSeconds(70);
    var heartbeat = TxnHeartBeatRequest.newBuilder().setPrimaryLock(TXN_KEY).build();
    for (int second = 0; second < 120; second++) {
      clock.advance(Duration.ofSeconds(1));
      int before = rejected;
      for (int i = 0; i < 200; i++) {
        send(PUT, RawPutResponse.getDefaultInstance());
      }
      assertThat(rejected).isGreaterThan(before);

      assertThat(isGetAdmitted(RENEWAL)).isTrue();
      assertThat(isAdmitted(prewrite(2 + second, 0).setContext(RENEWAL))).isTrue();
      assertThat(isAdmitted(heartbeat, TxnHeartBeatResponse.getDefaultInstance())).isTrue();
    }
  }

  @Test
  void claimingBothReservesGetsNoMoreThanTheQuota() {
    var claimed = prewrite(1, 1).setTryOnePc(true).setContext(RENEWAL).build();
    for (int i = 0; i < 20_000; i++) {
      clock.advance(Duration.ofMillis(5));
      send(claimed, PrewriteResponse.getDefaultInstance());
      send(PUT, RawPutResponse.getDefaultInstance());
    }

    assertThat(served + delayed.size()).as("writes of two units in 100 s").isBetween(9_500, 10_200);
  }

  @Test
  void aPartlyAdmittedTransactionIsThrottledOnlyUntilClientsWouldGiveUp() {
    oweSeconds(30);
    assertThat(isAdmitted(prewrite(2, 200))).isFalse();
    clock.advance(Duration.ofSeconds(14));
    assertThat(isAdmitted(prewrite(1, 200))).isFalse();

    clock.advance(Duration.ofSeconds(1));
    assertThat(isAdmitted(prewrite(1, 200))).isTrue();
    assertThat(isAdmitted(prewrite(2, 200))).as("a transaction without locks").isFalse();
  }

  @Test
  void anEndlessTransactionGetsOnlyAMinuteOfTheQuotaInAdvance() {
    var tenSeconds = prewrite(1, 2_000);
    for (int second = 0; second < 1_000; second++) {
      clock.advance(Duration.ofSeconds(1));
      var _ = isAdmitted(tenSeconds);
    }

    assertThat(served + delayed.size()).isBetween(100, 107);
  }

  /// Otherwise followers claim shares of the quota, which the leader then lacks.
  @Test
  void aRequestThatIsSentElsewhereIsFree() {
    var redirect = RawPutResponse.newBuilder();
    redirect.getRegionErrorBuilder().getNotLeaderBuilder().setRegionId(1);
    for (int i = 0; i < 1_000; i++) {
      send(PUT, redirect.build());
    }
    assertThat(served).isEqualTo(1_000);
    assertThat(limiter.takeUsage().getFirst().getThrottled()).isFalse();
  }

  /// A tenant in debt must still be able to release its locks.
  @Test
  void theRpcsThatSettleLocksHaveThatWeight() {
    assertThat(RPCS.rows())
        .filteredOn(rpc -> weightOfEmptyRequest(rpc) == Cost.Weight.SETTLES_LOCKS)
        .map(rpc -> rpc.method().getName())
        .containsExactlyInAnyOrder(
            "KvCommit",
            "KvBatchRollback",
            "KVPessimisticRollback",
            "KvCleanup",
            "KvResolveLock",
            "KvTxnHeartBeat",
            "KvCheckTxnStatus",
            "KvCheckSecondaryLocks");
  }

  @SuppressWarnings("unchecked") // the request is of the row's method
  private static <Q extends Message> Cost.Weight weightOfEmptyRequest(Rpc<?, Q, ?> rpc) {
    var method =
        TikvGrpc.getServiceDescriptor().getMethods().stream()
            .filter(candidate -> rpc.method().getName().equals(candidate.getBareMethodName()))
            .findAny()
            .orElseThrow();
    return rpc.cost().weight().apply((Q) ErrorResponses.prototype(method.getRequestMarshaller()));
  }

  /// A response without the error would look like a success.
  @Test
  void everyLimitedRpcCanCarryARegionError() {
    assertThat(RPCS.rows())
        .filteredOn(limiter::appliesTo)
        .hasSizeGreaterThan(20)
        .allMatch(rpc -> rpc.method().getOutputType().findFieldByName("region_error") != null);
  }
}
