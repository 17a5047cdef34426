package dev.cairn.pd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.pd.config.PdConfig;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import kvproto.metapb.Peer;
import kvproto.metapb.Region;
import kvproto.metapb.RegionEpoch;
import kvproto.metapb.Store;
import kvproto.pdpb.BootstrapRequest;
import kvproto.pdpb.GetMembersRequest;
import kvproto.pdpb.GetRegionRequest;
import kvproto.pdpb.GetRegionResponse;
import kvproto.pdpb.PDGrpc;
import kvproto.pdpb.RequestHeader;
import kvproto.pdpb.StoreHeartbeatRequest;
import kvproto.pdpb.StoreStats;
import kvproto.pdpb.TsoRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Overloads PD with queries from clients that do not wait for responses.
@Tag("full")
final class OverloadTest {
  private static final int CLIENTS = 256;
  private static final int AT_ONCE = 50 * CLIENTS;
  private static final int ROUNDS_MIN = 2;
  private static final int ROUNDS_MAX = 100;

  @TempDir private Path dir;
  private PdServer pd;
  private final List<ManagedChannel> storm = new ArrayList<>();
  private ManagedChannel calm;
  private PDGrpc.PDBlockingStub calls;
  private RequestHeader header;

  @BeforeEach
  void start() {
    pd = PdServer.start(SystemEnv.create(), PdConfig.of(dir.resolve("pd"), "http://127.0.0.1:0"));
    for (int i = 0; i < CLIENTS; i++) {
      storm.add(channel());
    }
    calm = channel();
    calls = PDGrpc.newBlockingStub(calm);
    header = RequestHeader.newBuilder().setClusterId(pd.clusterId()).build();
    var _ =
        calls.bootstrap(
            BootstrapRequest.newBuilder()
                .setHeader(header)
                .setStore(Store.newBuilder().setId(1).setAddress("h1:20160"))
                .setRegion(
                    Region.newBuilder()
                        .setId(2)
                        .setRegionEpoch(RegionEpoch.newBuilder().setConfVer(1).setVersion(1))
                        .addPeers(Peer.newBuilder().setId(3).setStoreId(1)))
                .build());
  }

  private ManagedChannel channel() {
    return NettyChannelBuilder.forTarget(pd.clientAddress())
        .usePlaintext()
        .directExecutor()
        .build();
  }

  @AfterEach
  void stop() {
    storm.forEach(ManagedChannel::shutdownNow);
    calm.shutdownNow();
    pd.close();
  }

  private GetRegionRequest query() {
    return GetRegionRequest.newBuilder()
        .setHeader(header)
        .setRegionKey(ByteString.copyFromUtf8("k"))
        .build();
  }

  /// Sends a burst of queries and counts their status codes in `statusCounts`.
  private CountDownLatch sendBurst(Map<Status.Code, Integer> statusCounts) {
    var left = new CountDownLatch(AT_ONCE);
    for (int i = 0; i < AT_ONCE; i++) {
      var call = storm.get(i % CLIENTS).newCall(PDGrpc.getGetRegionMethod(), CallOptions.DEFAULT);
      call.start(
          new ClientCall.Listener<GetRegionResponse>() {
            @Override
            public void onClose(Status status, Metadata trailers) {
              statusCounts.merge(status.getCode(), 1, Integer::sum);
              left.countDown();
            }
          },
          new Metadata());
      call.request(2);
      call.sendMessage(query());
      call.halfClose();
    }
    return left;
  }

  @Test
  void clusterKeepsWorkingWhileQueriesAreShed() throws IOException, InterruptedException {
    var statusCounts = new ConcurrentHashMap<Status.Code, Integer>();
    long last = 0;
    int rounds = 0;
    while (rounds < ROUNDS_MIN || !statusCounts.containsKey(Status.Code.RESOURCE_EXHAUSTED)) {
      assertThat(rounds++).as("rounds without a refusal: " + statusCounts).isLessThan(ROUNDS_MAX);
      var left = sendBurst(statusCounts);
      do {
        last = timestampAfter(last);
        var beat =
            StoreHeartbeatRequest.newBuilder()
                .setHeader(header)
                .setStats(StoreStats.newBuilder().setStoreId(1));
        assertThat(calls.storeHeartbeat(beat.build()).getHeader().hasError()).isFalse();
        assertThat(calls.getMembers(GetMembersRequest.getDefaultInstance()).getMembersCount())
            .isOne();
        // Another client sends few queries and is served.
        assertThat(calls.getRegion(query()).getRegion().getId()).isEqualTo(2);
      } while (!left.await(1, TimeUnit.MILLISECONDS));
    }
    assertThat(statusCounts).containsOnlyKeys(Status.Code.OK, Status.Code.RESOURCE_EXHAUSTED);
    assertShed(statusCounts.get(Status.Code.RESOURCE_EXHAUSTED));
  }

  private void assertShed(double queries) throws IOException, InterruptedException {
    assertThat(send("GET", "/metrics", "").lines())
        .contains("cairn_shed_requests_total{bottleneck=\"cpu\"} " + queries);
  }

  private long timestampAfter(long last) {
    var request = TsoRequest.newBuilder().setHeader(header).setCount(1).build();
    var response =
        ClientCalls.blockingUnaryCall(calm, PDGrpc.getTsoMethod(), CallOptions.DEFAULT, request);
    long now = (response.getTimestamp().getPhysical() << 18) + response.getTimestamp().getLogical();
    assertThat(now).isGreaterThan(last);
    return now;
  }

  @Test
  void methodCanBeRateLimitedAtRuntime() throws IOException, InterruptedException {
    assertThat(http("GET", "", "")).contains("\"enable-grpc-rate-limit\" : \"true\"");
    assertThat(http("POST", "/grpc-rate-limit", "{\"label\":\"GetRegion\",\"qps\":0.001}"))
        .contains("gRPC limiter is updated.");
    assertThat(http("GET", "", "")).contains("\"QPSBurst\" : 1");
    assertThat(calls.getRegion(query()).getRegion().getId()).isEqualTo(2);
    assertThatThrownBy(() -> calls.getRegion(query()))
        .hasMessage("RESOURCE_EXHAUSTED: [PD:server:ErrRateLimitExceeded]rate limit exceeded");
    assertThat(http("POST", "", "{\"enable-grpc-rate-limit\":\"false\"}")).contains("is updated");
    assertThat(calls.getRegion(query()).getRegion().getId()).isEqualTo(2);
    assertThat(http("POST", "", "{\"enable-grpc-rate-limit\":\"true\"}")).contains("is updated");
    assertThatThrownBy(() -> calls.getRegion(query())).hasMessageContaining("rate limit");
    assertThat(http("POST", "/grpc-rate-limit", "{\"label\":\"GetRegion\",\"qps\":0}"))
        .contains("gRPC limiter is deleted.");
    assertThat(calls.getRegion(query()).getRegion().getId()).isEqualTo(2);
    assertThat(http("POST", "/grpc-rate-limit", "{\"label\":\"Nothing\",\"qps\":0}"))
        .contains("There is no label matched.");
    assertShed(0);
  }

  private String http(String method, String path, String body)
      throws IOException, InterruptedException {
    return send(method, "/pd/api/v1/service-middleware/config" + path, body);
  }

  private String send(String method, String path, String body)
      throws IOException, InterruptedException {
    var uri = URI.create("http://" + pd.clientAddress() + path);
    var request =
        HttpRequest.newBuilder(uri)
            .version(HttpClient.Version.HTTP_1_1)
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build();
    try (var web = HttpClient.newHttpClient()) {
      return web.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }
  }
}
