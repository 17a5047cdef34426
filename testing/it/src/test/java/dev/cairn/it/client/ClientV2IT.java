package dev.cairn.it.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.cairn.client.ApiVersion;
import dev.cairn.client.CairnClient;
import dev.cairn.client.CairnClientBuilder;
import dev.cairn.client.KeyValue;
import dev.cairn.client.Range;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.OfficialClient;
import dev.cairn.it.cluster.RealCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import kvproto.keyspacepb.KeyspaceGrpc;
import kvproto.keyspacepb.LoadKeyspaceRequest;
import kvproto.pdpb.AdvanceGCSafePointRequest;
import kvproto.pdpb.AdvanceTxnSafePointRequest;
import kvproto.pdpb.KeyspaceScope;
import kvproto.pdpb.SplitRegionsRequest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The client on API V2, in the keyspace `shop` and its neighbors.
@Tag("full")
final class ClientV2IT extends ClientContract {

  @RegisterExtension
  static final ClusterExtension CLUSTER = new ClusterExtension(RealCluster.withStores(1).apiV2());

  private static CairnClient shop;

  @BeforeAll
  static void connect() {
    int id = createKeyspace("shop", "{}");
    shop = builder().keyspace("shop").connect();

    var pd = CLUSTER.cluster().pdView();
    var split = SplitRegionsRequest.newBuilder().setHeader(pd.header()).setRetryLimit(20);
    RAW_BOUNDS.forEach(key -> split.addSplitKeys(stored(KeyCodec.raw(id), key)));
    TXN_BOUNDS.forEach(key -> split.addSplitKeys(stored(KeyCodec.txn(id), key)));
    assertThat(pd.longDeadlineStub().splitRegions(split.build()).getFinishedPercentage())
        .isEqualTo(100);
  }

  @AfterAll
  static void disconnect() {
    shop.close();
  }

  private static ByteString stored(KeyCodec codec, String key) {
    return ByteString.copyFrom(codec.toStored(codec.toWire(ByteString.copyFromUtf8(key))).bytes());
  }

  private static CairnClientBuilder builder() {
    return CLUSTER.cluster().cairnClient();
  }

  private static int createKeyspace(String name, String config) {
    var cluster = CLUSTER.cluster();
    var body = "{\"name\": \"" + name + "\", \"config\": " + config + "}";
    cluster.pd().post("/pd/api/v2/keyspaces", body).assertOk();
    return KeyspaceGrpc.newBlockingStub(cluster.channels().to(cluster.pd().address()))
        .loadKeyspace(
            LoadKeyspaceRequest.newBuilder()
                .setHeader(cluster.pdView().header())
                .setName(name)
                .build())
        .getKeyspace()
        .getId();
  }

  @Override
  CairnClient client() {
    return shop;
  }

  @Test
  void keyspacesAndTheirRawAndTransactionalKeysAreSeparate() {
    createKeyspace("one", "{}");
    createKeyspace("two", "{}");
    try (var one = builder().keyspace("one").connect();
        var two = builder().keyspace("two").connect()) {
      var clients = Map.of("one", one, "two", two);
      clients.forEach((name, client) -> {
        client.raw().batchPut(Map.of("", "raw " + name, "k", "raw " + name));
        client.txn().execute(txn -> txn.put("", "txn " + name));
      });
      clients.forEach((name, client) -> {
        assertThat(client.raw().scan(Range.all()).reverse())
            .containsExactly(KeyValue.of("k", "raw " + name), KeyValue.of("", "raw " + name));
        var scan = client.txn().snapshot().scan(Range.all());
        assertThat(scan).containsExactly(KeyValue.of("", "txn " + name));
        assertThat(scan.reverse()).containsExactly(KeyValue.of("", "txn " + name));
      });
      one.raw().deleteRange(Range.all());
      assertThat(one.raw().scan(Range.all())).isEmpty();
      assertThat(one.txn().snapshot().get("")).contains("txn one");
      assertThat(two.raw().scan(Range.all())).hasSize(2);
    }
  }

  @Test
  void keysExpire() {
    var raw = shop.raw();
    raw.put("raw/forever", "1");
    raw.batchPut(Map.of("raw/0", "1", "raw/1", "1", "raw/9", "1"), Duration.ofHours(1));
    raw.compareAndSwap("raw/swapped", null, "1", Duration.ofHours(1));
    raw.put("raw/short", "1", Duration.ofSeconds(1));
    assertThat(raw.ttl("raw/forever")).contains(Duration.ZERO);
    for (var key : List.of("raw/0", "raw/1", "raw/9", "raw/swapped")) {
      assertThat(raw.ttl(key).orElseThrow())
          .isBetween(Duration.ofMinutes(30), Duration.ofMinutes(61));
    }
    RealCluster.awaiting("the key expires").until(() -> raw.get("raw/short").isEmpty());
    assertThat(raw.ttl("raw/short")).isEmpty();
  }

  @Test
  void snapshotsCheckTheSafePointOfTheirOwnKeyspace() {
    var scope =
        KeyspaceScope.newBuilder()
            .setKeyspaceId(
                createKeyspace("collected", "{\"gc_management_type\": \"keyspace_level\"}"));
    long old = shop.txn().timestamp();
    long safePoint = shop.txn().timestamp();
    var pd = CLUSTER.cluster().pdView();
    pd.stub()
        .advanceTxnSafePoint(
            AdvanceTxnSafePointRequest.newBuilder()
                .setHeader(pd.header())
                .setKeyspaceScope(scope)
                .setTarget(safePoint)
                .build());
    pd.stub()
        .advanceGCSafePoint(
            AdvanceGCSafePointRequest.newBuilder()
                .setHeader(pd.header())
                .setKeyspaceScope(scope)
                .setTarget(safePoint)
                .build());
    try (var collected = builder().keyspace("collected").connect()) {
      assertThatThrownBy(() -> collected.txn().snapshotAt(old).get("a"))
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("safe point");
      assertThat(collected.txn().snapshotAt(safePoint).get("a")).isEmpty();
    }
    assertThat(shop.txn().snapshotAt(old).get("a")).isEmpty();
  }

  @Test
  void defaultKeyspaceIsSharedWithTheOfficialClient() {
    var theirs = org.tikv.shade.com.google.protobuf.ByteString.copyFromUtf8("theirs");
    try (var official = OfficialClient.connectV2(CLUSTER.cluster().pdAddresses());
        var client = builder().apiVersion(ApiVersion.V2).connect()) {
      official.raw().put(theirs, theirs);
      assertThat(client.raw().compareAndSwap("theirs", "theirs", "ours").swapped()).isTrue();
      assertThat(official.raw().get(theirs).orElseThrow().toStringUtf8()).isEqualTo("ours");
    }
  }

  @Test
  void apiV1IsRejected() {
    assertWrongApiVersion(builder().apiVersion(ApiVersion.V1));
  }

  @Test
  void unknownKeyspaceIsRejected() {
    Leaks.assertNoneAfter(() ->
        assertThatThrownBy(builder().keyspace("missing")::connect)
            .isInstanceOf(RejectedException.class)
            .hasMessageContaining("missing"));
  }
}
