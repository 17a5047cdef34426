package dev.cairn.pd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.testing.OffsetClock;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.rpc.placement.FeedTotals;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import kvproto.etcdserverpb.KVGrpc;
import kvproto.etcdserverpb.PutRequest;
import kvproto.etcdserverpb.RangeRequest;
import kvproto.metapb.Store;
import kvproto.pdpb.AdvanceGCSafePointRequest;
import kvproto.pdpb.AdvanceGCSafePointResponse;
import kvproto.pdpb.AdvanceTxnSafePointRequest;
import kvproto.pdpb.AdvanceTxnSafePointResponse;
import kvproto.pdpb.BootstrapRequest;
import kvproto.pdpb.DeleteGCBarrierRequest;
import kvproto.pdpb.GCSafePointV2;
import kvproto.pdpb.GCState;
import kvproto.pdpb.GetAllGCSafePointV2Request;
import kvproto.pdpb.GetAllKeyspacesGCStatesRequest;
import kvproto.pdpb.GetGCSafePointV2Request;
import kvproto.pdpb.GetGCStateRequest;
import kvproto.pdpb.KeyspaceScope;
import kvproto.pdpb.PDGrpc;
import kvproto.pdpb.PutStoreRequest;
import kvproto.pdpb.RegionHeartbeatRequest;
import kvproto.pdpb.SetGCBarrierRequest;
import kvproto.pdpb.StoreHeartbeatRequest;
import kvproto.pdpb.StoreStats;
import kvproto.pdpb.UpdateGCSafePointRequest;
import kvproto.pdpb.UpdateGCSafePointV2Request;
import kvproto.pdpb.UpdateServiceSafePointV2Request;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The GC calls against a real PD with one keyspace of each GC management type.
final class GcRpcTest extends PdServerFixture {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final int CLUSTER = -1;
  private static final int UNIFIED = 0;
  private static final int OWN = 1;
  private static final String ETCD_KEY = "/tidb/store/gcworker/saved_safe_point";
  private static final String OWN_PREFIX = "/keyspaces/tidb/1";

  private final OffsetClock clock = new OffsetClock(SystemEnv.create().clock());

  @Override
  protected Env env() {
    var system = SystemEnv.create();
    return new Env(clock, system.random(), system.disk(), system.loops());
  }

  @BeforeEach
  void start() throws IOException, InterruptedException {
    var store = Store.newBuilder().setId(1).setAddress(pd.clientAddress()).setVersion("8.5.0");
    calls.bootstrap(
        BootstrapRequest.newBuilder().setHeader(header).setStore(store).setRegion(REGION).build());
    store.setCairnSupportedLevel(3).setCairnMarkedLevel(3);
    calls.putStore(PutStoreRequest.newBuilder().setHeader(header).setStore(store).build());
    http(
        "POST",
        "/pd/api/v2/keyspaces",
        "{'name': 'shop', 'config': {'gc_management_type': 'keyspace_level'}}");
  }

  /// Lets PD's lock scans finish: the Region gets a leader on a store that allows no transactions.
  private void reportLeader() {
    var stats =
        StoreStats.newBuilder()
            .setStoreId(1)
            .setCairnRawFormat(RawFormat.V1TTL.code())
            .setCairnMessageLimit(1 << 20);
    calls.storeHeartbeat(
        StoreHeartbeatRequest.newBuilder().setHeader(header).setStats(stats).build());
    var stream = PDGrpc.newStub(channel).regionHeartbeat(new Discarded<>());
    stream.onNext(
        RegionHeartbeatRequest.newBuilder()
            .setHeader(header)
            .setRegion(REGION)
            .setLeader(REGION.getPeers(0))
            .build());
    stream.onCompleted();
  }

  private static final class Discarded<T> implements StreamObserver<T> {
    @Override
    public void onNext(T response) {}

    @Override
    public void onError(Throwable failure) {}

    @Override
    public void onCompleted() {}
  }

  private String http(String method, String path, String json)
      throws IOException, InterruptedException {
    try (var client = HttpClient.newHttpClient()) {
      var request =
          HttpRequest.newBuilder(URI.create("http://" + pd.clientAddress() + path))
              .method(method, BodyPublishers.ofString(json.replace('\'', '"')));
      return client.send(request.build(), BodyHandlers.ofString()).body();
    }
  }

  private static KeyspaceScope scope(int keyspace) {
    return KeyspaceScope.newBuilder().setKeyspaceId(keyspace).build();
  }

  private AdvanceTxnSafePointResponse advanceTxn(int keyspace, long target) {
    return calls.advanceTxnSafePoint(
        AdvanceTxnSafePointRequest.newBuilder()
            .setHeader(header)
            .setKeyspaceScope(scope(keyspace))
            .setTarget(target)
            .build());
  }

  private AdvanceGCSafePointResponse advanceGc(int keyspace, long target) {
    return calls.advanceGCSafePoint(
        AdvanceGCSafePointRequest.newBuilder()
            .setHeader(header)
            .setKeyspaceScope(scope(keyspace))
            .setTarget(target)
            .build());
  }

  private long updateV2(int keyspace, long target) {
    var request = UpdateGCSafePointV2Request.newBuilder().setHeader(header).setKeyspaceId(keyspace);
    return calls.updateGCSafePointV2(request.setSafePoint(target).build()).getNewSafePoint();
  }

  private long serviceV2(int keyspace, String service, long timestamp) {
    var request =
        UpdateServiceSafePointV2Request.newBuilder()
            .setHeader(header)
            .setKeyspaceId(keyspace)
            .setServiceId(ByteString.copyFromUtf8(service))
            .setSafePoint(timestamp)
            .setTtl(Long.MAX_VALUE);
    return calls.updateServiceSafePointV2(request.build()).getMinSafePoint();
  }

  private GCState state(int keyspace) {
    var request =
        GetGCStateRequest.newBuilder().setHeader(header).setKeyspaceScope(scope(keyspace));
    return calls.getGCState(request.build()).getGcState();
  }

  private String etcdGet(String key) {
    var request = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
    var found = KVGrpc.newBlockingStub(channel).range(request);
    return found.getKvsCount() == 0 ? "" : found.getKvs(0).getValue().toStringUtf8();
  }

  private void etcdPut(String key, String value) {
    var request = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
    var _ =
        KVGrpc.newBlockingStub(channel)
            .put(request.setValue(ByteString.copyFromUtf8(value)).build());
  }

  @Test
  void aKeyspaceAdvancesOnlyItsOwnSafePoints() throws IOException, InterruptedException {
    reportLeader();
    advanceTxn(OWN, 20);
    advanceGc(OWN, 15);
    assertThat(state(CLUSTER).getTxnSafePoint()).isZero();
    advanceTxn(CLUSTER, 90);
    advanceGc(CLUSTER, 80);
    assertThat(state(OWN).getTxnSafePoint()).isEqualTo(20);
    assertThat(state(UNIFIED)).isEqualTo(state(CLUSTER));
    var one = GetGCSafePointV2Request.newBuilder().setHeader(header).setKeyspaceId(OWN).build();
    assertThat(calls.getGCSafePointV2(one).getSafePoint()).isEqualTo(15);
    var allV2 = GetAllGCSafePointV2Request.newBuilder().setHeader(header).build();
    assertThat(calls.getAllGCSafePointV2(allV2).getGcSafePointsList())
        .extracting(GCSafePointV2::getKeyspaceId, GCSafePointV2::getGcSafePoint)
        .containsExactlyInAnyOrder(tuple(UNIFIED, 0L), tuple(OWN, 15L));

    assertThat(http("PUT", "/pd/api/v2/keyspaces/shop/state", "{'state': 'disabled'}"))
        .contains("DISABLED");
    var all = GetAllKeyspacesGCStatesRequest.newBuilder().setHeader(header).build();
    assertThat(calls.getAllKeyspacesGCStates(all).getGcStatesList())
        .extracting(
            state -> state.getKeyspaceScope().getKeyspaceId(),
            GCState::getIsKeyspaceLevelGc,
            GCState::getGcSafePoint)
        .containsExactlyInAnyOrder(
            tuple(CLUSTER, false, 80L), tuple(UNIFIED, false, 0L), tuple(OWN, true, 15L));
  }

  @Test
  void otherKeyspacesAdvanceNothing() {
    advanceTxn(CLUSTER, 10);
    var before = state(CLUSTER);
    assertThat(advanceTxn(UNIFIED, 20).getHeader().getError().getMessage())
        .contains("keyspace_level");
    assertThat(advanceGc(UNIFIED, 5).getHeader().getError().getMessage())
        .contains("keyspace_level");
    assertThatThrownBy(() -> updateV2(UNIFIED, 20)).hasMessageContaining("keyspace_level");
    assertThatThrownBy(() -> serviceV2(UNIFIED, "gc_worker", 20))
        .hasMessageContaining("keyspace_level");
    assertThat(advanceTxn(7, 20).getHeader().getError().getMessage()).contains("does not exist");
    assertThatThrownBy(() -> updateV2(7, 20)).hasMessageContaining("does not exist");
    assertThat(state(CLUSTER)).isEqualTo(before);
  }

  @Test
  void barriersAndRunningTidbTransactionsHoldTheirScope() {
    var set =
        SetGCBarrierRequest.newBuilder()
            .setHeader(header)
            .setBarrierId("dump")
            .setTtlSeconds(3_600);
    calls.setGCBarrier(set.setKeyspaceScope(scope(OWN)).setBarrierTs(10).build());
    calls.setGCBarrier(set.setKeyspaceScope(scope(UNIFIED)).setBarrierTs(50).build());
    assertThat(advanceTxn(OWN, 90).getNewTxnSafePoint()).isEqualTo(10);
    calls.deleteGCBarrier(
        DeleteGCBarrierRequest.newBuilder()
            .setHeader(header)
            .setKeyspaceScope(scope(OWN))
            .setBarrierId("dump")
            .build());
    serviceV2(OWN, "cdc", 30);
    var minStartTs = OWN_PREFIX + "/tidb/server/minstartts/a";
    etcdPut(minStartTs, "20");
    assertThat(advanceTxn(OWN, 90).getNewTxnSafePoint()).isEqualTo(20);
    assertThat(advanceTxn(CLUSTER, 90).getNewTxnSafePoint()).isEqualTo(50);
    etcdPut(minStartTs, "soon");
    assertThat(advanceTxn(OWN, 90).getHeader().getError().getMessage()).contains(minStartTs);
    etcdPut(minStartTs, "80");
    assertThat(advanceTxn(OWN, 90).getNewTxnSafePoint()).isEqualTo(30);
  }

  @Test
  void theEtcdKeyFollowsEveryKindOfAdvance() {
    reportLeader();
    advanceTxn(CLUSTER, 10);
    assertThat(etcdGet(ETCD_KEY)).isEqualTo("10");
    calls.updateGCSafePoint(
        UpdateGCSafePointRequest.newBuilder().setHeader(header).setSafePoint(11).build());
    advanceTxn(OWN, 20);
    assertThat(etcdGet(OWN_PREFIX + ETCD_KEY)).isEqualTo("20");
    assertThat(serviceV2(OWN, "gc_worker", 21)).isEqualTo(21);
    assertThat(etcdGet(OWN_PREFIX + ETCD_KEY)).isEqualTo("21");
    assertThat(updateV2(OWN, 22)).isEqualTo(22);
    assertThat(etcdGet(OWN_PREFIX + ETCD_KEY)).isEqualTo("22");
    assertThat(etcdGet(ETCD_KEY)).isEqualTo("11");
  }

  @Test
  void theGcSafePointStaysUntilPdHasScannedTheLocksAndTheResponseComesInTime() {
    var update = UpdateGCSafePointRequest.newBuilder().setHeader(header).setSafePoint(10).build();
    var withDeadline = calls.withDeadlineAfter(9, TimeUnit.SECONDS);
    assertThat(withDeadline.updateGCSafePoint(update).getNewSafePoint()).isZero();
    assertThat(state(CLUSTER).getTxnSafePoint()).isEqualTo(10);
    assertThat(state(CLUSTER).getGcSafePoint()).isZero();
    reportLeader();
    await().atMost(TIMEOUT).until(() -> state(CLUSTER).getGcSafePoint() == 10);
  }

  @Test
  void aNewLeaderWhoseClockIsAheadKeepsHistoryAndBarriers() {
    long written = Timestamps.ofMillis(clock.wallMillis());
    setBarrier(OWN, "dump", 10);
    stop();
    clock.shiftWallClock(Duration.ofDays(1));
    startPd();
    assertThat(state(OWN).getGcBarriersList()).as("barriers").hasSize(1);
    clock.advance(Duration.ofMinutes(5));
    await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .until(() -> {
          reportLeader();
          return state(CLUSTER).getTxnSafePoint() != 0;
        });
    assertThat(state(CLUSTER).getTxnSafePoint()).isLessThan(written);
  }

  private void setBarrier(int keyspace, String id, long timestamp) {
    calls.setGCBarrier(
        SetGCBarrierRequest.newBuilder()
            .setHeader(header)
            .setKeyspaceScope(scope(keyspace))
            .setBarrierId(id)
            .setBarrierTs(timestamp)
            .setTtlSeconds(3_600)
            .build());
  }

  @Test
  void upstreamsRoutesListAndDeleteServiceSafePoints() throws IOException, InterruptedException {
    var path = "/pd/api/v1/gc/safepoint";
    var json = new ObjectMapper();
    setBarrier(CLUSTER, "br/1 a", 20);
    serviceV2(UNIFIED, "ticdc", 30);
    serviceV2(UNIFIED, "native_br", 40);
    setBarrier(OWN, "ticdc", 10);
    var listed = json.readTree(http("GET", path, ""));
    assertThat(listed.findValuesAsText("service_id")).containsExactly("br/1 a", "ticdc");
    assertThat(listed.findValuesAsText("safe_point")).containsExactly("20", "30");
    assertThat(listed.path("min_service_gc_safe_point").asLong()).isEqualTo(20);
    var expiries = listed.findValues("expired_at");
    assertThat(expiries.get(0).asLong() - clock.wallMillis() / 1000).isBetween(3_000L, 3_610L);
    assertThat(expiries.get(1).asLong()).isEqualTo(Long.MAX_VALUE);

    for (var id : List.of("br%2F1%20a", "ticdc", "native_br", "absent")) {
      assertThat(http("DELETE", path + "/" + id, ""))
          .contains("Delete service GC safepoint successfully.");
    }
    assertThat(json.readTree(http("GET", path, "")))
        .hasToString("{\"service_gc_safe_points\":[],\"gc_safe_point\":0}");
    assertThat(advanceTxn(CLUSTER, 90).getNewTxnSafePoint()).isEqualTo(90);
    assertThat(advanceTxn(OWN, 90).getNewTxnSafePoint()).isEqualTo(10);
  }

  @Test
  void upstreamsRouteKeepsTheHoldOfAStandby() throws IOException, InterruptedException {
    var id = FeedTotals.REPLICATION_PREFIX + "7";
    serviceV2(UNIFIED, id, 30);
    assertThat(http("DELETE", "/pd/api/v1/gc/safepoint/" + id, ""))
        .contains("cairn ctl gc remove-barrier " + id);
    assertThat(advanceTxn(CLUSTER, 90).getNewTxnSafePoint()).isEqualTo(30);
    http("POST", "/pd/api/v1/gc/remove-barrier", "{'id': '%s'}".formatted(id));
    assertThat(advanceTxn(CLUSTER, 90).getNewTxnSafePoint()).isEqualTo(90);
  }

  @Test
  void operatorMakesPdTheGcOwnerOfOneScope() throws IOException, InterruptedException {
    advanceTxn(CLUSTER, 5_000L << 18);
    var path = "/pd/api/v1/gc/owner";
    assertThat(http("POST", path, "{'owner': 'pd', 'keyspac': 'shop'}")).contains("unknown field");
    assertThat(http("POST", path, "{'owner': 'pd', 'keyspace': 'DEFAULT'}"))
        .contains("keyspace_level");
    http("POST", path, "{'owner': 'pd', 'keyspace': 'shop'}");
    assertThat(http("GET", "/metrics", ""))
        .contains(
            "cairn_gc_owner{owner=\"client\",scope=\"cluster\"} 1.0",
            "cairn_gc_owner{owner=\"pd\",scope=\"keyspace-1\"} 1.0",
            "cairn_gc_safe_point_seconds{scope=\"cluster\",type=\"txn\"} 5.0");
  }
}
