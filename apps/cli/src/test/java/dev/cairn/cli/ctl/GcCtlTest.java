package dev.cairn.cli.ctl;

import static java.math.BigInteger.ZERO;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.cli.Main;
import dev.cairn.cli.terminal.Console;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.net.http.JsonHttpClient;
import dev.cairn.net.pdapi.GcResponse;
import dev.cairn.net.pdapi.PdJson;
import dev.cairn.pd.PdServer;
import dev.cairn.pd.config.PdConfig;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import kvproto.cairnpb.LogBackupTaskGrpc;
import kvproto.cairnpb.StartLogTaskRequest;
import kvproto.metapb.Peer;
import kvproto.metapb.Region;
import kvproto.metapb.RegionEpoch;
import kvproto.metapb.Store;
import kvproto.pdpb.BootstrapRequest;
import kvproto.pdpb.KeyspaceScope;
import kvproto.pdpb.PDGrpc;
import kvproto.pdpb.PutStoreRequest;
import kvproto.pdpb.RequestHeader;
import kvproto.pdpb.SetGCBarrierRequest;
import kvproto.pdpb.SetGlobalGCBarrierRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests `cairn ctl gc remove-barrier`.
@Tag("full")
final class GcCtlTest {
  private String address = "";

  private String ctl(int code, String... arguments) {
    var line = new ArrayList<>(List.of("ctl"));
    line.addAll(List.of(arguments));
    line.addAll(List.of("--pd", address));
    var text = new StringWriter();
    var console = new Console(new PrintWriter(text, true), new PrintWriter(text, true));
    assertThat(Main.run(console, line.toArray(String[]::new))).as("%s", text).isEqualTo(code);
    return text.toString();
  }

  @Test
  void eachKindOfBarrierIsRemovedOnce(@TempDir Path dir) throws IOException {
    try (var pd = PdServer.start(SystemEnv.create(), PdConfig.of(dir, "http://127.0.0.1:0"))) {
      address = pd.clientAddress();
      var channel = NettyChannelBuilder.forTarget(address).usePlaintext().build();
      try {
        setBarriers(channel, RequestHeader.newBuilder().setClusterId(pd.clusterId()).build());
      } finally {
        channel.shutdownNow();
      }
      assertThat(ctl(Exit.FAILED, "gc", "remove-barrier", "dump")).contains("keyspace shop has");
      assertThat(ctl(Exit.FAILED, "gc", "remove-barrier", "backup", "--keyspace", "shop"))
          .contains("name no keyspace");
      assertThat(ctl(Exit.FAILED, "gc", "remove-barrier", "dump", "--keyspace", "bank"))
          .contains("keyspace does not exist: bank");
      assertThat(ctl(Exit.FAILED, "gc", "remove-barrier", "pd-recover")).contains("--resume");
      assertThat(ctl(Exit.FAILED, "gc", "remove-barrier", "cairn-log-backup"))
          .contains("cairn log stop");
      assertThat(ctl(Exit.FAILED, "gc", "remove-barrier", "global:pd-recover"))
          .contains("no GC barrier");

      assertThat(ctl(Exit.OK, "gc")).contains("caf\\xC3\\xA9 at", "dump at", " backup at");
      ctl(Exit.OK, "gc", "remove-barrier", "dump", "--keyspace", "shop");
      ctl(Exit.OK, "gc", "remove-barrier", "caf\\xC3\\xA9");
      assertThat(ctl(Exit.OK, "gc", "remove-barrier", "backup")).contains("removed");
      assertThat(ctl(Exit.OK, "gc"))
          .contains("pd-recover")
          .doesNotContain("caf", "dump", " backup at");
      assertThat(ctl(Exit.FAILED, "gc", "remove-barrier", "backup")).contains("no GC barrier");
    }
  }

  private void setBarriers(ManagedChannel channel, RequestHeader header) throws IOException {
    var pd = PDGrpc.newBlockingStub(channel);
    var store = Store.newBuilder().setId(1).setAddress(address).setVersion("8.5.0");
    var region =
        Region.newBuilder()
            .setId(2)
            .setRegionEpoch(RegionEpoch.newBuilder().setConfVer(1).setVersion(1))
            .addPeers(Peer.newBuilder().setId(3).setStoreId(1));
    pd.bootstrap(
        BootstrapRequest.newBuilder().setHeader(header).setStore(store).setRegion(region).build());
    store.setCairnSupportedLevel(3).setCairnMarkedLevel(3);
    pd.putStore(PutStoreRequest.newBuilder().setHeader(header).setStore(store).build());
    try (var http = JsonHttpClient.local(Duration.ofMinutes(1))) {
      var uri = URI.create("http://" + address + "/pd/api/v2/keyspaces");
      var shop = "{'name': 'shop', 'config': {'gc_management_type': 'keyspace_level'}}";
      assertThat(http.send("POST", uri, shop.replace('\'', '"')).statusCode()).isEqualTo(200);
    }

    var barrier =
        SetGCBarrierRequest.newBuilder().setHeader(header).setBarrierTs(9).setTtlSeconds(3_600);
    pd.setGCBarrier(barrier.setBarrierId("café").build());
    barrier.setKeyspaceScope(KeyspaceScope.newBuilder().setKeyspaceId(1));
    pd.setGCBarrier(barrier.setBarrierId("dump").build());
    var global =
        SetGlobalGCBarrierRequest.newBuilder()
            .setHeader(header)
            .setBarrierTs(9)
            .setTtlSeconds(3_600);
    pd.setGlobalGCBarrier(global.setBarrierId("backup").build());
    pd.setGlobalGCBarrier(global.setBarrierId("pd-recover").build());
    LogBackupTaskGrpc.newBlockingStub(channel)
        .startLogTask(
            StartLogTaskRequest.newBuilder()
                .setHeader(header)
                .setName("daily")
                .setStorageUrl("local:///log")
                .build());
  }

  @Test
  void aBarrierThatIsSetAgainIsAFailure() throws IOException {
    var busy = List.of(new GcResponse.Barrier("busy", ZERO, 1));
    var scope = new GcResponse.Scope("cluster", "", "pd", ZERO, ZERO, busy);
    var state = new GcResponse(0, List.of(scope), List.of());
    var removed = new GcResponse.Removed("busy", "cluster");
    var pd = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    pd.createContext(
        "/",
        exchange -> {
          var response = exchange.getRequestMethod().equals("GET") ? state : removed;
          exchange.sendResponseHeaders(200, 0);
          exchange.getResponseBody().write(PdJson.MAPPER.writeValueAsBytes(response));
          exchange.close();
        });
    pd.start();
    try {
      address = "127.0.0.1:" + pd.getAddress().getPort();
      assertThat(ctl(Exit.FAILED, "gc", "remove-barrier", "busy")).contains("was set again");
    } finally {
      pd.stop(0);
    }
  }
}
