package dev.cairn.pd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.ByteString;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.base.format.MemberFormat;
import dev.cairn.net.placement.FormatFields;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import kvproto.etcdserverpb.KVGrpc;
import kvproto.etcdserverpb.PutRequest;
import kvproto.etcdserverpb.RangeRequest;
import kvproto.metapb.Peer;
import kvproto.metapb.Region;
import kvproto.metapb.RegionEpoch;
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
import kvproto.pdpb.RequestHeader;
import kvproto.pdpb.SetGCBarrierRequest;
import kvproto.pdpb.UpdateGCSafePointRequest;
import kvproto.pdpb.UpdateGCSafePointV2Request;
import kvproto.pdpb.UpdateServiceSafePointV2Request;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The GC calls against a real PD with one keyspace of each GC management type.
final class GcRpcTest {
  private static final int CLUSTER = -1;
  private static final int UNIFIED = 0;
  private static final int OWN = 1;
  private static final String ETCD_KEY = "/tidb/store/gcworker/saved_safe_point";
  private static final String OWN_PREFIX = "/keyspaces/tidb/1";

  @TempDir private Path dir;
  private PdServer pd;
  private ManagedChannel channel;
  private PDGrpc.PDBlockingStub calls;
  private RequestHeader header;

  @BeforeEach
  void start() throws IOException, InterruptedException {
    pd = PdServer.start(SystemEnv.create(), PdConfig.of(dir.resolve("pd"), "http://127.0.0.1:0"));
    channel = NettyChannelBuilder.forTarget(pd.clientAddress()).usePlaintext().build();
    calls = PDGrpc.newBlockingStub(channel);
    header = RequestHeader.newBuilder().setClusterId(pd.clusterId()).build();
    var store = Store.newBuilder().setId(1).setAddress(pd.clientAddress()).setVersion("8.5.0");
    var region =
        Region.newBuilder()
            .setId(2)
            .setRegionEpoch(RegionEpoch.newBuilder().setConfVer(1).setVersion(1))
            .addPeers(Peer.newBuilder().setId(3).setStoreId(1));
    calls.bootstrap(
        BootstrapRequest.newBuilder().setHeader(header).setStore(store).setRegion(region).build());
    store.setUnknownFields(
        FormatFields.of(new MemberFormat(FormatLevel.LEVEL_2, FormatLevel.LEVEL_2)));
    calls.putStore(PutStoreRequest.newBuilder().setHeader(header).setStore(store).build());
    http(
        "POST",
        "/pd/api/v2/keyspaces",
        "{'name': 'shop', 'config': {'gc_management_type': 'keyspace_level'}}");
  }

  @AfterEach
  void stop() {
    channel.shutdownNow();
    pd.close();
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
