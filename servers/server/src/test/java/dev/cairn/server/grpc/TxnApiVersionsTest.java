package dev.cairn.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.engine.replicated.RawFormat;
import java.util.List;
import kvproto.kvrpcpb.APIVersion;
import kvproto.kvrpcpb.LockInfo;
import kvproto.kvrpcpb.RequestOrigin;
import kvproto.kvrpcpb.ScanLockRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests which transactional keys each API version accepts.
final class TxnApiVersionsTest {
  private static TxnRequestSender client(GrpcTestServer store, APIVersion version) {
    var context = GrpcTestServer.contextBuilder().setApiVersion(version).build();
    return new TxnRequestSender(store.client(), context);
  }

  private static TxnRequestSender tidb(GrpcTestServer store) {
    var context = GrpcTestServer.contextBuilder().setRequestOrigin(RequestOrigin.RequestOriginTiDB);
    return new TxnRequestSender(store.client(), context.build());
  }

  @Test
  void apiV1AcceptsAnyKeyFromV1Clients() {
    try (var store = new GrpcTestServer(RawFormat.V1)) {
      client(store, APIVersion.V1).put(10, "v", "k");
      var second = client(store, APIVersion.V2);
      assertThat(second.get("x\0\0\0k", 20).getError().getAbort()).contains("does not match");
      assertThat(second.prewrite(20, "v", "x\0\0\0k").getErrors(0).getAbort())
          .contains("does not match");
    }
  }

  @Test
  void apiV1WithTtlRejectsTransactions() {
    try (var store = new GrpcTestServer(RawFormat.V1TTL)) {
      var client = client(store, APIVersion.V1);
      assertThat(client.get("k", 20).getError().getAbort()).contains("does not match");
      assertThat(client.commit(10, 20, "k").getError().getAbort()).contains("does not match");
      var scan = client.stub().kvScan(client.scan("k", 20).build());
      assertThat(scan.getError().getAbort()).contains("does not match");
      assertThat(scan.getPairs(0).getError()).isEqualTo(scan.getError());
    }
  }

  @Test
  void apiV2AcceptsKeyspaceKeys() {
    try (var store = new GrpcTestServer(RawFormat.V2)) {
      var client = client(store, APIVersion.V2);
      client.put(10, "v", "x\0\0\0k", "x\0\0\0l", "x\0\0\1k");
      assertThat(client.texts(client.scan("x\0\0\0", 20)))
          .containsExactly("x\0\0\0k=v", "x\0\0\0l=v");
      assertThat(client.get("r\0\0\0k", 20).getError().getAbort())
          .contains("'x' followed by a three-byte");
      assertThat(client.get("x\0\0", 20).getError().getAbort())
          .contains("'x' followed by a three-byte");
      var across = client.scan("x\0\0\0", 20).setEndKey(TxnRequestSender.bytes("x\0\0\2"));
      assertThat(client.stub().kvScan(across.build()).getError().getAbort())
          .contains("'x' followed by a three-byte");
    }
  }

  @Test
  void apiV2AcceptsTidbKeysFromV1Clients() {
    try (var store = new GrpcTestServer(RawFormat.V2)) {
      var client = tidb(store);
      client.put(10, "v", "m1", "t1");
      assertThat(client.texts(client.scan("m", 20))).containsExactly("m1=v");
      assertThat(client.get("k", 20).getError().getAbort()).contains("'m' or 't'");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"message", "message/with/a/long/name", "total", "ticket/0000000001"})
  void apiV2RefusesOtherKeysFromApplicationsOfApiV1(String key) {
    try (var store = new GrpcTestServer(RawFormat.V2)) {
      var clientGo =
          GrpcTestServer.contextBuilder()
              .setClusterId(GrpcTestServer.CLUSTER)
              .setRequestSource("leader_unknown");
      for (var context : List.of(GrpcTestServer.context(), clientGo.build())) {
        var client = new TxnRequestSender(store.client(), context);
        assertThat(
                List.of(
                    client.prewrite(10, "v", key).getErrors(0),
                    client.get(key, 20).getError(),
                    client.stub().kvScan(client.scan(key, 20).build()).getError()))
            .allSatisfy(error ->
                assertThat(error.getAbort()).contains("only TiDB's keys", key, "a keyspace"));
      }
    }
  }

  @Test
  void tidbsToolsAndCairnsClientMayUseAnyKeyOfTidbsPrefixesAndAnyoneResolvesTheirLocks() {
    try (var store = new GrpcTestServer(RawFormat.V2)) {
      long ts = 10;
      for (var context :
          List.of(
              GrpcTestServer.contextBuilder().setRequestSource("leader_internal_br"),
              GrpcTestServer.contextBuilder().setClusterId(GrpcTestServer.CLUSTER))) {
        var client = new TxnRequestSender(store.client(), context.build());
        assertThat(client.prewrite(ts, "v", "message").getErrorsList()).isEmpty();
        assertThat(client(store, APIVersion.V1).commit(ts, ts + 1, "message").hasError()).isFalse();
        assertThat(client.texts(client.scan("mess", ts + 2))).containsExactly("message=v");
        ts += 10;
      }
    }
  }

  @Test
  void locksOfAllKeyspacesAreFoundAtOnce() {
    try (var store = new GrpcTestServer(RawFormat.V2)) {
      var client = client(store, APIVersion.V2);
      client.prewrite(10, "v", "x\0\0\0k");
      client.prewrite(11, "v", "x\0\0\1k");
      tidb(store).prewrite(12, "v", "t1");
      var request =
          ScanLockRequest.newBuilder().setContext(client.context()).setMaxVersion(20).build();
      assertThat(client.stub().kvScanLock(request).getLocksList())
          .extracting(LockInfo::getLockVersion)
          .containsExactly(12L, 10L, 11L);
    }
  }
}
