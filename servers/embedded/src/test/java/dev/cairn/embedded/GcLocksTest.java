package dev.cairn.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.cairn.client.ApiVersion;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.client.internal.raw.RawExecutor;
import dev.cairn.client.internal.raw.RawOperation;
import dev.cairn.client.internal.raw.RawOptions;
import dev.cairn.client.internal.raw.RawRpc;
import dev.cairn.client.internal.raw.RawSender;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.net.http.JsonHttpClient;
import dev.cairn.rpc.placement.PdCall;
import dev.cairn.rpc.placement.PdClient;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.GetRequest;
import kvproto.kvrpcpb.GetResponse;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.PrewriteResponse;
import kvproto.kvrpcpb.RequestOrigin;
import kvproto.pdpb.AdvanceGCSafePointRequest;
import kvproto.pdpb.AdvanceGCSafePointResponse;
import kvproto.pdpb.AdvanceTxnSafePointRequest;
import kvproto.pdpb.AdvanceTxnSafePointResponse;
import kvproto.pdpb.PDGrpc;
import kvproto.pdpb.UpdateGCSafePointRequest;
import kvproto.pdpb.UpdateGCSafePointResponse;
import kvproto.tikvpb.TikvGrpc;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// PD's GC must address each store in the API version that it has reported.
@Tag("full")
final class GcLocksTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final ByteString VALUE = ByteString.copyFromUtf8("value");
  private static final RawRpc<PrewriteRequest, PrewriteResponse> PREWRITE =
      new RawRpc<>(
          TikvGrpc.getKvPrewriteMethod(),
          false,
          PrewriteResponse::hasRegionError,
          PrewriteResponse::getRegionError,
          _ -> "");
  private static final RawRpc<GetRequest, GetResponse> GET =
      new RawRpc<>(
          TikvGrpc.getKvGetMethod(),
          false,
          GetResponse::hasRegionError,
          GetResponse::getRegionError,
          _ -> "");

  @ParameterizedTest
  @EnumSource(ApiVersion.class)
  void gcCommitsAnAbandonedAsyncCommit(ApiVersion version) throws IOException {
    // In API V2 the first codec stands for TiDB, whose keys begin with "t".
    var codecs =
        version == ApiVersion.V1 ? List.of(KeyCodec.TXN) : List.of(KeyCodec.TXN, KeyCodec.txn(0));
    try (var cluster = EmbeddedCluster.builder().stores(1).apiVersion(version).start();
        var connection = ClusterConnection.connect(List.of(cluster.pdAddresses()), TIMEOUT, 1)) {
      codecs.forEach(codec -> prewrite(connection, codec));

      awaitGc(cluster);

      for (var codec : codecs) {
        var request = GetRequest.newBuilder().setKey(key(codec, "t2")).setVersion(Long.MAX_VALUE);
        assertThat(
                send(connection, codec, GET, context -> request.setContext(context).build())
                    .getValue())
            .isEqualTo(VALUE);
      }
    }
  }

  @Test
  void pdResolvesTheLocksOfOtherKeyspacesBeforeAClientsSafePointTakesEffect() {
    try (var cluster = EmbeddedCluster.builder().stores(1).apiVersion(ApiVersion.V2).start();
        var connection = ClusterConnection.connect(List.of(cluster.pdAddresses()), TIMEOUT, 1)) {
      var pd = connection.pd();
      for (int keyspace : new int[] {0, 1}) {
        var codec = KeyCodec.txn(keyspace);
        prewrite(connection, codec);
        long target = PdClient.await(pd.timestamp());
        // The second keyspace tests the newer RPC, which needs the txn safe point first.
        await("the GC safe point")
            .atMost(TIMEOUT)
            .until(() -> (keyspace == 0 ? updateGc(pd, target) : advanceGc(pd, target)) == target);
        var request = GetRequest.newBuilder().setKey(key(codec, "t2")).setVersion(Long.MAX_VALUE);
        var response = send(connection, codec, GET, context -> request.setContext(context).build());
        assertThat(response.getValue()).as("%s", response).isEqualTo(VALUE);
      }
    }
  }

  private static long updateGc(PdClient pd, long target) {
    var request = UpdateGCSafePointRequest.newBuilder().setSafePoint(target);
    var call =
        new PdCall<>(
            PDGrpc.getUpdateGCSafePointMethod(),
            header -> request.setHeader(header).build(),
            UpdateGCSafePointResponse::getHeader);
    return PdClient.await(pd.call(call)).getNewSafePoint();
  }

  private static long advanceGc(PdClient pd, long target) {
    var txn =
        new PdCall<>(
            PDGrpc.getAdvanceTxnSafePointMethod(),
            header ->
                AdvanceTxnSafePointRequest.newBuilder().setHeader(header).setTarget(target).build(),
            AdvanceTxnSafePointResponse::getHeader);
    var gc =
        new PdCall<>(
            PDGrpc.getAdvanceGCSafePointMethod(),
            header ->
                AdvanceGCSafePointRequest.newBuilder().setHeader(header).setTarget(target).build(),
            AdvanceGCSafePointResponse::getHeader);
    return PdClient.await(pd.call(txn).thenCompose(_ -> pd.call(gc))).getNewGcSafePoint();
  }

  @Test
  void gcAdvancesOnAStoreThatAllowsNoTransactions() throws IOException {
    try (var cluster = EmbeddedCluster.builder().stores(1).ttl(true).start()) {
      awaitGc(cluster);
    }
  }

  private static void awaitGc(EmbeddedCluster cluster) throws IOException {
    var pd = cluster.host().call(RunningCluster::pd);
    long now = PdClient.await(pd.timestamp());
    try (var http = JsonHttpClient.local(TIMEOUT)) {
      var uri = URI.create("http://" + cluster.pdAddresses() + "/pd/api/v1/config");
      var response = http.send("POST", uri, "{\"gc-life-time\": \"1s\"}");
      assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }
    await("the GC safe point").atMost(TIMEOUT).until(() -> PdClient.await(pd.gcSafePoint()) > now);
  }

  private static void prewrite(ClusterConnection connection, KeyCodec codec) {
    var request =
        PrewriteRequest.newBuilder()
            .setStartVersion(PdClient.await(connection.pd().timestamp()))
            .setLockTtl(1)
            .setUseAsyncCommit(true)
            .setPrimaryLock(key(codec, "t1"))
            .addSecondaries(key(codec, "t2"))
            .addMutations(Mutation.newBuilder().setKey(key(codec, "t1")).setValue(VALUE))
            .addMutations(Mutation.newBuilder().setKey(key(codec, "t2")).setValue(VALUE));
    var response =
        send(connection, codec, PREWRITE, context -> request.setContext(context).build());
    assertThat(response.getMinCommitTs()).as("%s", response).isPositive();
  }

  private static ByteString key(KeyCodec codec, String name) {
    return codec.toWire(ByteString.copyFromUtf8(name));
  }

  /// Unlike a transaction, this resolves no locks.
  private static <Q, R> R send(
      ClusterConnection connection,
      KeyCodec codec,
      RawRpc<Q, R> rpc,
      Function<Context.Builder, Q> request) {
    var sender = new RawSender(connection, codec);
    Function<Context.Builder, Q> fromTidb =
        context -> request.apply(context.setRequestOrigin(RequestOrigin.RequestOriginTiDB));
    return new RawExecutor(connection.router(), new RawOptions(TIMEOUT, TIMEOUT, true))
        .await(
            new RawOperation<>(
                "request", call -> sender.send(call, rpc, key(codec, "t1"), fromTidb)));
  }
}
