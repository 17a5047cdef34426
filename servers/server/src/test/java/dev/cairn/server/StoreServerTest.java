package dev.cairn.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.cairn.base.config.ConfigRecords;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.rpc.channel.ChannelPool;
import dev.cairn.rpc.channel.EventLoops;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.rpc.testing.FakePd;
import dev.cairn.server.config.StoreServerConfig;
import dev.cairn.server.extension.RequestPaths;
import dev.cairn.server.extension.RunningStore;
import dev.cairn.server.extension.StoreExtension;
import dev.cairn.server.region.PeerProperties;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import kvproto.debugpb.DebugGrpc;
import kvproto.debugpb.GetAllRegionsInStoreRequest;
import kvproto.debugpb.GetRegionPropertiesRequest;
import kvproto.debugpb.RegionConsistencyCheckRequest;
import kvproto.debugpb.RegionInfoRequest;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.GetRequest;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.RawCoprocessorRequest;
import kvproto.kvrpcpb.RawGetRequest;
import kvproto.kvrpcpb.RawPutRequest;
import kvproto.kvrpcpb.RawPutResponse;
import kvproto.tikvpb.TikvGrpc;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests a complete store in a single-store cluster.
final class StoreServerTest {
  private static final HostPort ANY_PORT = new HostPort("127.0.0.1", 0);
  private static final ByteString KEY = ByteString.copyFromUtf8("key");
  private static final ByteString VALUE = ByteString.copyFromUtf8("value");

  private final Env env = SystemEnv.create();
  private final EventLoops eventLoops = EventLoops.open("test", 2);
  private final ChannelPool channels =
      new ChannelPool(eventLoops, env.loops(), ChannelPool.Config.DEFAULT);
  private final FakePd pd = new FakePd();
  private final Path root;

  StoreServerTest(@TempDir Path root) throws IOException {
    this.root = root;
  }

  @AfterEach
  void close() {
    channels.close();
    pd.close();
    eventLoops.close();
  }

  private StoreServerConfig config() {
    return StoreServerConfig.DEFAULT
        .withAddresses(ANY_PORT, ANY_PORT)
        .withPdEndpoints(List.of(pd.address()))
        .withDataDir(root.resolve("store"));
  }

  private StoreServer start() {
    return StoreServer.start(env, eventLoops, StoreServer.plan(config()), config(), null);
  }

  private StoreServer startWith(List<StoreExtension.Provider> extensions) {
    return StoreServer.start(
        env, eventLoops, StoreServer.plan(config()), config(), null, extensions);
  }

  private void assertStartRefused(StoreServerConfig config, ErrorCode code, String... texts) {
    assertThatThrownBy(() ->
            StoreServer.start(env, eventLoops, StoreServer.plan(config), config, null).close())
        .isInstanceOfSatisfying(
            CairnException.class,
            thrown -> {
              assertThat(thrown.code()).isEqualTo(code);
              assertThat(thrown).hasMessageContainingAll(texts);
            });
  }

  private TikvGrpc.TikvBlockingStub client(StoreServer server) {
    return TikvGrpc.newBlockingStub(channels.channel(server.address().toString()));
  }

  private Context context() {
    var region = Objects.requireNonNull(pd.region);
    return Context.newBuilder()
        .setRegionId(region.getId())
        .setRegionEpoch(region.getRegionEpoch())
        .setPeer(region.getPeers(0))
        .setClusterId(pd.cluster)
        .build();
  }

  /// Writes with retries, as a client does, until the only peer has become leader.
  private void put(StoreServer server) {
    RawPutResponse response;
    do {
      response =
          client(server)
              .rawPut(
                  RawPutRequest.newBuilder()
                      .setContext(context())
                      .setKey(KEY)
                      .setValue(VALUE)
                      .build());
    } while (response.getRegionError().hasNotLeader());
    assertThat(response.hasRegionError()).as(response.getRegionError().getMessage()).isFalse();
  }

  private void assertValuePresent(StoreServer server) {
    kvproto.kvrpcpb.RawGetResponse response;
    do {
      response =
          client(server)
              .rawGet(RawGetRequest.newBuilder().setContext(context()).setKey(KEY).build());
    } while (response.getRegionError().hasNotLeader()
        || response.getRegionError().hasReadIndexNotReady());
    assertThat(response.getValue()).isEqualTo(VALUE);
  }

  private static String http(StoreServer server, String path)
      throws IOException, InterruptedException {
    try (var http = HttpClient.newHttpClient()) {
      var request =
          HttpRequest.newBuilder(URI.create("http://" + server.statusAddress() + path)).build();
      var response = http.send(request, HttpResponse.BodyHandlers.ofString());
      assertThat(response.statusCode()).isEqualTo(200);
      return response.body();
    }
  }

  @Test
  void aStoreBootstrapsItsClusterServesAndKeepsItsData() {
    long id;
    try (var server = start()) {
      id = server.storeId();
      put(server);
      assertValuePresent(server);
      var health =
          HealthGrpc.newBlockingStub(channels.channel(server.address().toString()))
              .check(HealthCheckRequest.getDefaultInstance());
      assertThat(health.getStatus()).isEqualTo(ServingStatus.SERVING);
    }
    try (var server = start()) {
      assertThat(server.storeId()).isEqualTo(id);
      assertValuePresent(server);
      assertThat(server.fatal()).isNotDone();
    }
  }

  @Test
  void aStoreWithoutExtensionsServesRawRequestsAndTransactions() {
    try (var server = startWith(List.of())) {
      put(server);
      assertValuePresent(server);

      var key = ByteString.copyFromUtf8("txn");
      var prewrite =
          PrewriteRequest.newBuilder()
              .setContext(context())
              .addMutations(Mutation.newBuilder().setKey(key).setValue(VALUE))
              .setPrimaryLock(key)
              .setStartVersion(10);
      assertThat(client(server).kvPrewrite(prewrite.build()).getErrorsList()).isEmpty();
      var commit =
          CommitRequest.newBuilder()
              .setContext(context())
              .addKeys(key)
              .setStartVersion(10)
              .setCommitVersion(11);
      assertThat(client(server).kvCommit(commit.build()).hasError()).isFalse();
      var get = GetRequest.newBuilder().setContext(context()).setKey(key).setVersion(12);
      assertThat(client(server).kvGet(get.build()).getValue()).isEqualTo(VALUE);

      assertThat(server.routes())
          .noneMatch(route -> route.matches("(backup|logbackup|cdcpb|import_sstpb|cairnpb)\\..*"));
      assertThatThrownBy(
              () -> client(server).rawCoprocessor(RawCoprocessorRequest.getDefaultInstance()))
          .hasMessageContaining("UNIMPLEMENTED");
    }
  }

  @Test
  void anExtensionSeesWritesAndItsResourcesCloseAroundTheRaftStore() {
    var events = new CopyOnWriteArrayList<String>();
    StoreExtension.Provider provider =
        (context, _) -> {
          context.teardown().push("opened early", () -> events.add("close early"));
          return new StoreExtension() {
            @Override
            public RequestPaths intercept(RequestPaths paths) {
              return paths.withRawWrites((region, write) -> {
                events.addIfAbsent("write");
                paths.rawWrites().submit(region, write);
              });
            }

            @Override
            public void start(RunningStore running) {
              events.add("start");
              context
                  .teardown()
                  .push(
                      "opened late",
                      () ->
                          events.add(
                              "close late with "
                                  + running.store().leaderRegions().size()
                                  + " Region"));
            }

            @Override
            public void aroundLeaderTransfer(Runnable transfer) {
              events.add("transfer");
              transfer.run();
            }

            @Override
            public void endStreams() {
              events.add("end streams");
            }
          };
        };

    try (var server = startWith(List.of(provider))) {
      put(server);
      assertValuePresent(server);
    }

    assertThat(events)
        .containsExactly(
            "start", "write", "transfer", "end streams", "close late with 1 Region", "close early");
  }

  @Test
  void theStoreDescribesItselfToPdAndClients() throws IOException, InterruptedException {
    try (var server = start()) {
      var reported = Objects.requireNonNull(pd.stores.get(server.storeId()));
      assertThat(reported.getAddress()).isEqualTo(server.address().toString());
      assertThat(reported.getStatusAddress()).isEqualTo(server.statusAddress().toString());
      assertThat(reported.getVersion()).isEqualTo("8.5.0");
      assertThat(reported.getStartTimestamp()).isPositive();
      assertThat(http(server, "/config"))
          .contains("\"api-version\":1")
          .contains("\"enable-ttl\":false");
      assertSettingsChangeOnline(server);
      assertThat(http(server, "/status")).isEmpty();
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() -> assertThat(http(server, "/ready")).isEqualTo("ok\n"));
      // A request is counted after its response is sent, and an idle Region hibernates.
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() -> {
            put(server);
            assertThat(http(server, "/metrics"))
                .contains("tikv_grpc_msg_duration_seconds_count{type=\"raw_put\"}")
                .contains("tikv_raftstore_region_count{type=\"leader\"} 1")
                .contains("tikv_raftstore_hibernated_peer_state{state=\"awaken\"} 1");
          });
    }
  }

  private static void assertSettingsChangeOnline(StoreServer server)
      throws IOException, InterruptedException {
    var cache = "{\"storage.block-cache.capacity\":\"16MiB\"}";
    var pool = "{\"raftstore.apply-pool-size\":3}";
    var goAgent = "Go-http-client/1.1";
    assertThat(postConfig(server, cache, "User-Agent", goAgent)).isEqualTo(200);
    assertThat(http(server, "/metrics"))
        .contains("cairn_engine_statistics{name=\"block_cache_capacity_bytes\"} 1.6777216E7")
        .containsPattern("tikv_engine_flow_bytes\\{db=\"kv\",type=\"bytes_written\"} [1-9]");
    assertThat(postConfig(server, pool, "User-Agent", goAgent)).as("TiDB").isEqualTo(409);
    assertThat(postConfig(server, pool, "User-Agent", goAgent, "Content-Type", "application/json"))
        .isEqualTo(200);
    assertThat(postConfig(server, pool, "User-Agent", "script")).isEqualTo(200);
  }

  private static int postConfig(StoreServer server, String body, String... headers)
      throws IOException, InterruptedException {
    try (var http = HttpClient.newHttpClient()) {
      var request =
          HttpRequest.newBuilder(URI.create("http://" + server.statusAddress() + "/config"))
              .headers(headers)
              .POST(HttpRequest.BodyPublishers.ofString(body))
              .build();
      return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    }
  }

  @Test
  void theDebugServiceDescribesItsRegions() {
    try (var server = start()) {
      put(server);
      var debug = DebugGrpc.newBlockingStub(channels.channel(server.address().toString()));
      var region = Objects.requireNonNull(pd.region);
      assertThat(
              debug
                  .getAllRegionsInStore(GetAllRegionsInStoreRequest.getDefaultInstance())
                  .getRegionsList())
          .containsExactly(region.getId());
      var info =
          debug.regionInfo(RegionInfoRequest.newBuilder().setRegionId(region.getId()).build());
      assertThat(info.getRegionLocalState().getRegion()).isEqualTo(region);
      assertThat(info.getRaftApplyState().getAppliedIndex())
          .isEqualTo(info.getRaftLocalState().getLastIndex());

      var request = RegionConsistencyCheckRequest.newBuilder().setRegionId(region.getId()).build();
      assertThat(debug.checkRegionConsistency(request).getSerializedSize()).isZero();
      var requested = GetRegionPropertiesRequest.newBuilder().setRegionId(region.getId()).build();
      PeerProperties properties;
      do {
        properties = PeerProperties.fromProto(debug.getRegionProperties(requested));
      } while (properties.checksums().isEmpty());
      assertThat(properties.isLeader()).isTrue();
      assertThat(properties.checksums().getFirst().pairs()).isEqualTo(1);
      assertThat(properties.checksums().getFirst().bytes()).isEqualTo(KEY.size() + VALUE.size());

      var elsewhere = RegionInfoRequest.newBuilder().setRegionId(region.getId() + 1).build();
      assertThatThrownBy(() -> debug.regionInfo(elsewhere)).hasMessageContaining("NOT_FOUND");
      var nobody = RegionConsistencyCheckRequest.newBuilder().setRegionId(999).build();
      assertThatThrownBy(() -> debug.checkRegionConsistency(nobody))
          .hasMessageContaining("NOT_FOUND");
    }
  }

  @Test
  void theRawFormatCanChangeOnlyWithoutData() {
    try (var server = start()) {
      assertThat(server.fatal()).isNotDone();
    }
    var withTtl = config().withStorage(config().storage().withRawFormat(RawFormat.V1TTL));
    try (var server =
        StoreServer.start(env, eventLoops, StoreServer.plan(withTtl), withTtl, null)) {
      put(server);
      assertValuePresent(server);
    }
    assertStartRefused(
        config(), ErrorCode.CONFIG_INVALID, root.toString(), "V1TTL", "V1 (api-version = 1");
    try (var server =
        StoreServer.start(env, eventLoops, StoreServer.plan(withTtl), withTtl, null)) {
      assertValuePresent(server);
    }
  }

  @Test
  void aPortInUseIsReportedAndAllResourcesAreReleased() {
    try (var server = start()) {
      var elsewhere = config().withDataDir(root.resolve("other"));
      var taken = elsewhere.withAddresses(server.address(), ANY_PORT);
      assertStartRefused(taken, ErrorCode.ADDRESS_IN_USE, server.address().toString(), "--addr");
      var statusTaken = elsewhere.withAddresses(ANY_PORT, server.statusAddress());
      assertStartRefused(
          statusTaken,
          ErrorCode.ADDRESS_IN_USE,
          server.statusAddress().toString(),
          "--status-addr");
      StoreServer.start(env, eventLoops, StoreServer.plan(elsewhere), elsewhere, null).close();
    }
  }

  @Test
  void aDirectoryInUseIsReported() {
    try (var _ = start()) {
      assertStartRefused(
          config(), ErrorCode.DATA_DIR_IN_USE, root.resolve("store").toString(), "--data-dir");
    }
  }

  @Test
  void aDirectoryOfAnotherKindIsLeftAlone() throws IOException {
    Files.createDirectories(root.resolve("store"));
    Files.writeString(root.resolve("store").resolve("CAIRN"), "kind=pd\nversion=1\n");
    assertStartRefused(config(), ErrorCode.DATA_DIR_FOREIGN, root.resolve("store").toString());
    assertThat(root.resolve("store").resolve("db")).doesNotExist();
  }

  @Test
  void aStoreOfAnotherClusterIsRefused() {
    start().close();
    pd.cluster = 99;
    assertStartRefused(config(), ErrorCode.CLUSTER_MISMATCH, "cluster " + FakePd.CLUSTER, "99");
  }

  @Test
  void aTombstoneStoreDoesNotStart() {
    long id;
    try (var server = start()) {
      id = server.storeId();
    }
    pd.remove(id);
    assertStartRefused(config(), ErrorCode.DATA_DIR_FOREIGN, "store " + id, "removed");
  }

  @Test
  void anUnreachablePdIsReported() {
    pd.close();
    var impatient = ConfigRecords.with(config(), "pd.call-timeout=200ms");
    assertStartRefused(impatient, ErrorCode.PD_UNREACHABLE, pd.address());
  }

  @Test
  void aWildcardStatusAddressIsAdvertisedWithTheHostOfTheGrpcAddress() {
    var advertised = HostPort.parse("kv-0.kv-peer:20160", "test");
    assertThat(
            StoreRegistration.advertisedStatusAddress(
                "", new HostPort("0.0.0.0", 20180), advertised))
        .hasToString("kv-0.kv-peer:20180");
    assertThat(
            StoreRegistration.advertisedStatusAddress(
                "", new HostPort("127.0.0.1", 20180), advertised))
        .hasToString("127.0.0.1:20180");
    assertThat(
            StoreRegistration.advertisedStatusAddress(
                "other:1", new HostPort("0.0.0.0", 20180), advertised))
        .hasToString("other:1");
  }

  @Test
  void aWildcardAddressRequiresAnAdvertiseAddress() {
    var everywhere = config().withAddresses(new HostPort("0.0.0.0", 0), ANY_PORT);
    assertStartRefused(everywhere, ErrorCode.CONFIG_INVALID, "--advertise-addr");
  }
}
