package dev.cairn.rpc.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.cairn.base.config.ConfigRecords;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.testing.ManualClock;
import dev.cairn.rpc.channel.ChannelPool;
import dev.cairn.rpc.channel.EventLoops;
import dev.cairn.rpc.testing.FakePd;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import kvproto.metapb.Region;
import kvproto.metapb.Store;
import kvproto.pdpb.ErrorType;
import kvproto.pdpb.RegionHeartbeatRequest;
import kvproto.pdpb.RegionHeartbeatResponse;
import kvproto.pdpb.TransferLeader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class PdClientTest {
  private static final Duration WAIT_TIMEOUT = Duration.ofMinutes(1);

  private final Env env = SystemEnv.create();
  private final EventLoops eventLoops = EventLoops.open("test", 1);
  private final ChannelPool channels =
      new ChannelPool(eventLoops, env.loops(), ChannelPool.Config.DEFAULT);
  private final List<AutoCloseable> opened = new ArrayList<>();

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable one : opened.reversed()) {
      one.close();
    }
    channels.close();
    eventLoops.close();
  }

  private FakePd pd() {
    var pd = new FakePd();
    pd.clock = new ManualClock(0, 100);
    opened.add(pd);
    return pd;
  }

  private PdClient client(Duration timeout, String... endpoints) {
    return client(PdClientConfig.of(List.of(endpoints)).withCallTimeout(timeout));
  }

  private PdClient client(PdClientConfig config) {
    var client = PdClient.open(env, channels, config);
    opened.add(client);
    return client;
  }

  private PdClient client(FakePd pd) {
    return client(WAIT_TIMEOUT, pd.address());
  }

  private static void assertFails(CompletableFuture<?> call, ErrorCode code, String... texts) {
    assertThatThrownBy(() -> PdClient.await(call))
        .isInstanceOfSatisfying(
            CairnException.class,
            thrown -> {
              assertThat(thrown.code()).isEqualTo(code);
              assertThat(thrown).hasMessageContainingAll(texts);
            });
  }

  @Test
  void callsCarryTheClustersId() {
    var client = client(pd());
    assertThat(PdClient.await(client.clusterId())).isEqualTo(FakePd.CLUSTER);
    assertThat(PdClient.await(client.allocateId())).isEqualTo(1000);
    assertThat(PdClient.await(client.allocateId())).isEqualTo(1001);
  }

  @Test
  void aRegionScanOutlastsAStoppingMember() {
    var pd = pd();
    pd.refuseNext(1, Status.CANCELLED);
    pd.refuseNext(1, Status.INTERNAL);
    PdClient.await(client(pd).scanRegions(ByteString.EMPTY, ByteString.EMPTY, 1));
    assertThat(pd.callsServed).hasValue(1);
  }

  @Test
  void aFollowerRedirectsToTheLeader() {
    var follower = pd();
    var leader = pd();
    follower.leaderAddress = leader.address();
    follower.leads = false;
    assertThat(PdClient.await(client(follower).allocateId())).isEqualTo(1000);
    assertThat(leader.callsServed).hasValue(1);
    assertThat(follower.callsServed).hasValue(0);
  }

  @Test
  void aNewLeaderIsFoundAfterANotLeaderError() {
    var first = pd();
    var second = pd();
    var client = client(WAIT_TIMEOUT, first.address(), second.address());
    second.leaderAddress = first.address();
    assertThat(PdClient.await(client.allocateId())).isEqualTo(1000);
    second.nextId.set(5000);
    second.leaderAddress = second.address();
    first.leaderAddress = second.address();
    first.leads = false;
    assertThat(PdClient.await(client.allocateId())).isEqualTo(5000);
  }

  @Test
  void timestampsComeFromANewLeaderWithoutWaitingForAFrozenOne() {
    var first = pd();
    var second = pd();
    var client = clientWithoutTimeouts(first, second);
    PdClient.await(client.timestamp());
    first.frozen = true;
    second.leaderAddress = second.address();
    assertThat(client.timestamp()).succeedsWithin(WAIT_TIMEOUT);
    assertThat(second.callsServed).hasValue(1);
  }

  @Test
  void aCallIsRepeatedAtANewLeaderWithoutWaitingForAFrozenOne() {
    var first = pd();
    var second = pd();
    first.setStore(1, "store:1");
    second.setStore(1, "store:1");
    var client = clientWithoutTimeouts(first, second);
    PdClient.await(client.store(1));
    first.gate = new CompletableFuture<>();
    first.frozen = true;
    second.leaderAddress = second.address();
    assertThat(client.store(1)).succeedsWithin(WAIT_TIMEOUT);
    assertThat(second.storeLookups).hasValue(1);
  }

  @Test
  void aCallThatAFollowerFailedToForwardIsRepeated() {
    var pd = pd();
    pd.setStore(1, "store:1");
    var failed = new AtomicBoolean();
    var status = Status.UNKNOWN.withDescription("HTTP status code 500");
    pd.faults =
        method -> method.endsWith("GetStore") && !failed.getAndSet(true) ? status : Status.OK;
    assertThat(client(PdClientConfig.of(List.of(pd.address()))).store(1))
        .succeedsWithin(WAIT_TIMEOUT);
    assertThat(failed).isTrue();
  }

  private PdClient clientWithoutTimeouts(FakePd leader, FakePd follower) {
    follower.leaderAddress = leader.address();
    var usual = PdClientConfig.of(List.of(leader.address(), follower.address()));
    var never = Duration.ofHours(1);
    return client(
        new PdClientConfig(
            usual.endpoints(),
            0,
            never,
            never,
            usual.backoffFirst(),
            usual.backoffMax(),
            usual.learnEvery()));
  }

  @Test
  void newMembersAreUsedAfterAllInitialMembersLeave() {
    var first = pd();
    var second = pd();
    var client =
        client(
            ConfigRecords.copy(
                PdClientConfig.of(List.of(first.address())), Map.of("learnEvery", Duration.ZERO)));
    PdClient.await(client.allocateId());
    first.newMember = second.address();
    PdClient.await(client.allocateId());
    first.close();
    assertThat(PdClient.await(client.allocateId())).isPositive();
    assertThat(second.callsServed).hasPositiveValue();
  }

  @Test
  void aPendingCallSucceedsWhenPdRestarts() {
    var pd = pd();
    var client = client(pd);
    pd.failWith = Status.UNAVAILABLE.withDescription("server not started");
    var call = client.allocateId();
    int requested = pd.membersAsked.get();
    while (pd.membersAsked.get() < requested + 2) {
      Thread.onSpinWait();
    }
    assertThat(call).isNotDone();
    pd.failWith = null;
    assertThat(PdClient.await(call)).isEqualTo(1000);
  }

  @Test
  void aRateLimitedCallIsRetried() {
    var pd = pd();
    var client = client(pd);
    assertThat(PdClient.await(client.allocateId())).isEqualTo(1000);
    int requested = pd.membersAsked.get();
    pd.refuseNext(3, Status.RESOURCE_EXHAUSTED.withDescription("rate limit exceeded"));
    assertThat(PdClient.await(client.allocateId())).as("the fourth attempt").isEqualTo(1004);
    assertThat(pd.membersAsked).as("it still leads").hasValue(requested);
    pd.refuseNext(1, Status.RESOURCE_EXHAUSTED.withDescription("the message is too large"));
    assertFails(client.allocateId(), ErrorCode.REQUEST_FAILED, "the message is too large");
  }

  @Test
  void aDeadMemberDoesNotBlockDiscovery() {
    var dead = pd();
    var living = pd();
    // Closed only now, so that the other cannot get its port.
    dead.close();
    var client = client(WAIT_TIMEOUT, dead.address(), living.address());
    assertThat(PdClient.await(client.allocateId())).isEqualTo(1000);
  }

  @Test
  void anUnreachablePdIsNamed() {
    var dead = pd();
    dead.close();
    assertFails(
        client(Duration.ofMillis(300), dead.address()).allocateId(),
        ErrorCode.PD_UNREACHABLE,
        dead.address(),
        "AllocID");
    assertFails(
        client(Duration.ofMillis(300), dead.address()).timestamp(),
        ErrorCode.PD_UNREACHABLE,
        dead.address());
  }

  @Test
  void thePdOfAnotherClusterIsRefused() {
    var pd = pd();
    var config = PdClientConfig.of(List.of(pd.address())).withClusterId(9);
    assertFails(
        client(config).allocateId(), ErrorCode.CLUSTER_MISMATCH, pd.address(), "cluster 7", "9");
    var client = client(pd);
    assertThat(PdClient.await(client.allocateId())).isEqualTo(1000);
    pd.cluster = 8;
    assertFails(client.allocateId(), ErrorCode.CLUSTER_MISMATCH, "mismatch cluster id");
  }

  @Test
  void headerErrorsKeepTheirType() {
    var client = client(pd());
    assertThatThrownBy(() -> PdClient.await(client.region(ByteString.EMPTY)))
        .isInstanceOfSatisfying(
            PdRefusedException.class,
            refused -> assertThat(refused.type()).isEqualTo(ErrorType.NOT_BOOTSTRAPPED));
  }

  @Test
  void aClusterIsBootstrappedOnce() {
    var client = client(pd());
    var store = Store.newBuilder().setId(1).build();
    var region = Region.newBuilder().setId(2).build();
    assertThat(PdClient.await(client.bootstrap(store, region))).isTrue();
    assertThat(PdClient.await(client.bootstrap(store, region))).isFalse();
    assertThat(PdClient.await(client.region(ByteString.EMPTY))).isEmpty();
  }

  @Test
  void aStoreLookupIsFoundTombstoneOrNotFound() {
    var pd = pd();
    pd.setStore(1, "store1:20160");
    pd.setStore(3, "store3:20160");
    pd.remove(3);
    pd.storeErrors.put(4L, "invalid store ID 4, not found");
    pd.storeErrors.put(5L, "invalid store ID 5, not found: removed (tombstone)");
    var client = client(pd);
    assertThat(PdClient.await(client.store(1)))
        .isInstanceOfSatisfying(
            StoreLookup.Found.class,
            found -> assertThat(found.store().getAddress()).isEqualTo("store1:20160"));
    assertThat(PdClient.await(client.store(3))).isEqualTo(new StoreLookup.Tombstone(3));
    assertThat(PdClient.await(client.store(4))).isEqualTo(new StoreLookup.NotFound(4));
    assertThat(PdClient.await(client.store(5))).isEqualTo(new StoreLookup.Tombstone(5));
  }

  @Test
  void otherFailuresOfTheStoresLookupAreFailures() {
    var pd = pd();
    pd.failWith = Status.INTERNAL.withDescription("broken");
    assertFails(client(pd).store(1), ErrorCode.REQUEST_FAILED, "GetStore", "broken");
  }

  @Test
  void timestampsIncreaseAndAreBatched() {
    var pd = pd();
    var client = client(pd);
    var calls = new ArrayList<CompletableFuture<Long>>();
    for (int i = 0; i < 1000; i++) {
      calls.add(client.timestamp());
    }
    long before = 0;
    for (CompletableFuture<Long> call : calls) {
      long timestamp = PdClient.await(call);
      assertThat(timestamp).isGreaterThan(before);
      before = timestamp;
    }
    assertThat(before).isEqualTo((100L << 18) + 1000);
    assertThat(pd.callsServed.get()).isLessThan(1000);
  }

  @Test
  void timestampRequestsSurviveALeaderChange() {
    var pd = pd();
    var client = client(pd);
    long first = PdClient.await(client.timestamp());
    pd.failWith = Status.UNAVAILABLE.withDescription("not leader");
    var call = client.timestamp();
    int requested = pd.membersAsked.get();
    while (pd.membersAsked.get() < requested + 1) {
      Thread.onSpinWait();
    }
    pd.failWith = null;
    assertThat(PdClient.await(call)).isGreaterThan(first);
  }

  private static final class RecordingListener implements RegionHeartbeats.Listener {
    private final BlockingQueue<RegionHeartbeatResponse> orders = new LinkedBlockingQueue<>();
    private final BlockingQueue<Boolean> openings = new LinkedBlockingQueue<>();

    @Override
    public void onOperatorStep(RegionHeartbeatResponse order) {
      orders.add(order);
    }

    @Override
    public void opened() {
      openings.add(true);
    }
  }

  private static <T> T take(BlockingQueue<T> queue) throws InterruptedException {
    return Objects.requireNonNull(queue.poll(60, TimeUnit.SECONDS), "nothing came within 60 s");
  }

  private static RegionHeartbeatRequest report(long region, long size) {
    return RegionHeartbeatRequest.newBuilder()
        .setRegion(Region.newBuilder().setId(region))
        .setApproximateSize(size)
        .build();
  }

  @Test
  void theHeartbeatStreamDeliversResponsesAndReconnects() throws InterruptedException {
    var pd = pd();
    var orders = new RecordingListener();
    var heartbeats = client(pd).regionHeartbeats(orders);
    heartbeats.report(report(2, 10));
    var stream = take(pd.heartbeatStreams);
    assertThat(take(orders.openings)).isTrue();
    var first = take(pd.heartbeats);
    assertThat(first.getHeader().getClusterId()).isEqualTo(FakePd.CLUSTER);
    assertThat(first.getRegion().getId()).isEqualTo(2);

    stream.onNext(
        RegionHeartbeatResponse.newBuilder()
            .setRegionId(2)
            .setTransferLeader(TransferLeader.getDefaultInstance())
            .build());
    assertThat(take(orders.orders).hasTransferLeader()).isTrue();

    stream.onError(Status.UNAVAILABLE.withDescription("not leader").asRuntimeException());
    assertThat(take(orders.openings)).isTrue();
    var _ = take(pd.heartbeatStreams);
    heartbeats.report(report(3, 11));
    assertThat(take(pd.heartbeats).getRegion().getId()).isEqualTo(3);
  }

  @Test
  void onlyTheNewestHeartbeatPerRegionIsKeptWhilePdIsDown() throws InterruptedException {
    var dead = pd();
    var living = pd();
    // Closed only now, so that the other cannot get its port.
    dead.close();
    living.leads = false;
    living.leaderAddress = dead.address();
    var client = client(WAIT_TIMEOUT, living.address());
    var heartbeats = client.regionHeartbeats(new RecordingListener());
    heartbeats.report(report(2, 10));
    heartbeats.report(report(2, 20));
    heartbeats.report(report(3, 30));
    living.leaderAddress = living.address();
    assertThat(take(living.heartbeats).getApproximateSize()).isEqualTo(20);
    assertThat(take(living.heartbeats).getRegion().getId()).isEqualTo(3);
  }

  @Test
  void closingTheClientFailsPendingCalls() {
    var dead = pd();
    dead.close();
    var client = client(dead);
    var waiting = client.allocateId();
    var timestamp = client.timestamp();
    client.close();
    assertFails(waiting, ErrorCode.REQUEST_FAILED, "closed");
    assertFails(timestamp, ErrorCode.REQUEST_FAILED, "closed");
    assertFails(client.allocateId(), ErrorCode.REQUEST_FAILED, "closed");
    assertFails(client.timestamp(), ErrorCode.REQUEST_FAILED, "closed");
  }

  @Test
  void aTimestampFromADistantPdDoesNotWaitForTheRequestInFlight() {
    var pd = pd();
    var client = client(pd);
    for (int i = 0; i < 32; i++) {
      pd.gate = new CompletableFuture<>();
      var slow = client.timestamp();
      awaitTimestampRequests(pd, i + 1);
      var _ = pd.gate.completeOnTimeout(null, 3, TimeUnit.MILLISECONDS);
      var _ = PdClient.await(slow);
    }
    pd.gate = new CompletableFuture<>();
    var first = client.timestamp();
    awaitTimestampRequests(pd, 33);
    var second = client.timestamp();
    awaitTimestampRequests(pd, 34);
    assertThat(pd.timestampBatches).containsOnly(1);
    pd.gate.complete(null);
    assertThat(PdClient.await(first)).isLessThan(PdClient.await(second));
  }

  private static void awaitTimestampRequests(FakePd pd, int count) {
    await()
        .atMost(WAIT_TIMEOUT)
        .pollInterval(Duration.ofMillis(1))
        .until(() -> pd.timestampBatches.size() >= count);
  }
}
