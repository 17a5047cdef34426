package dev.cairn.pd.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.testing.OffsetClock;
import dev.cairn.pd.PdServer;
import dev.cairn.pd.config.PdConfig;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import kvproto.metapb.Peer;
import kvproto.metapb.PeerRole;
import kvproto.metapb.Region;
import kvproto.metapb.RegionEpoch;
import kvproto.metapb.Store;
import kvproto.pdpb.BootstrapRequest;
import kvproto.pdpb.PDGrpc;
import kvproto.pdpb.PutStoreRequest;
import kvproto.pdpb.RegionHeartbeatRequest;
import kvproto.pdpb.RegionHeartbeatResponse;
import kvproto.pdpb.RequestHeader;
import kvproto.pdpb.ResponseHeader;
import kvproto.pdpb.StoreHeartbeatRequest;
import kvproto.pdpb.StoreHeartbeatResponse;
import kvproto.pdpb.StoreStats;

/// An in-process PD with a movable clock; the test sends the stores' requests itself. Starts with
/// store 1 and Region 2, which covers all keys.
final class PdFixture implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();

  final OffsetClock clock;
  final PDGrpc.PDBlockingStub calls;
  final RequestHeader header;
  private final PdServer pd;
  private final ManagedChannel channel;
  private final HttpClient web = HttpClient.newHttpClient();
  private final BlockingQueue<Object> orders = new LinkedBlockingQueue<>();
  private final StreamObserver<RegionHeartbeatRequest> reports;

  PdFixture(Path dir) {
    var env = SystemEnv.create();
    clock = new OffsetClock(env.clock());
    pd =
        PdServer.start(
            new Env(clock, env.random(), env.disk(), env.loops()),
            PdConfig.of(dir.resolve("pd"), "http://127.0.0.1:0"));
    channel = NettyChannelBuilder.forTarget(pd.clientAddress()).usePlaintext().build();
    calls = PDGrpc.newBlockingStub(channel);
    header = RequestHeader.newBuilder().setClusterId(pd.clusterId()).build();
    var _ =
        calls.bootstrap(
            BootstrapRequest.newBuilder()
                .setHeader(header)
                .setStore(store(1, "h1:20160"))
                .setRegion(region(2, "", "", 1, voters(1)))
                .build());
    reports =
        PDGrpc.newStub(channel)
            .regionHeartbeat(
                new StreamObserver<>() {
                  @Override
                  public void onNext(RegionHeartbeatResponse order) {
                    orders.add(order);
                  }

                  @Override
                  public void onError(Throwable thrown) {
                    orders.add(thrown);
                  }

                  @Override
                  public void onCompleted() {
                    orders.add("completed");
                  }
                });
  }

  private static Store store(long id, String address) {
    return Store.newBuilder().setId(id).setAddress(address).setVersion("8.5.0").build();
  }

  ResponseHeader put(long id, String address) {
    var request = PutStoreRequest.newBuilder().setHeader(header).setStore(store(id, address));
    return calls.putStore(request.build()).getHeader();
  }

  StoreHeartbeatResponse storeHeartbeat(long store) {
    var stats =
        StoreStats.newBuilder()
            .setStoreId(store)
            .setCapacity(1L << 40)
            .setAvailable(3L << 38)
            .setUsedSize(5L << 29)
            .setSendingSnapCount(1)
            .setStartTime((int) (clock.wallMillis() / 1000 - 100));
    return calls.storeHeartbeat(
        StoreHeartbeatRequest.newBuilder().setHeader(header).setStats(stats).build());
  }

  /// A voter on each of these stores.
  static List<Peer> voters(long... stores) {
    return java.util.Arrays.stream(stores).mapToObj(store -> peer(store, PeerRole.Voter)).toList();
  }

  /// The peer on that store; its id is derived from the store id.
  static Peer peer(long store, PeerRole role) {
    return Peer.newBuilder().setId(100 + store).setStoreId(store).setRole(role).build();
  }

  static Region region(long id, String start, String end, long version, List<Peer> peers) {
    return Region.newBuilder()
        .setId(id)
        .setStartKey(ByteString.copyFromUtf8(start))
        .setEndKey(ByteString.copyFromUtf8(end))
        .setRegionEpoch(RegionEpoch.newBuilder().setConfVer(5).setVersion(version))
        .addAllPeers(peers)
        .build();
  }

  /// A heartbeat with the first peer as leader.
  RegionHeartbeatRequest.Builder heartbeat(Region region) {
    return RegionHeartbeatRequest.newBuilder()
        .setHeader(header)
        .setRegion(region)
        .setLeader(region.getPeers(0))
        .setTerm(6);
  }

  /// Sends the heartbeat and waits until PD has applied or dropped it.
  void report(RegionHeartbeatRequest.Builder heartbeat) throws InterruptedException {
    reports.onNext(heartbeat.build());
    // An invalid heartbeat gets a response, in order.
    reports.onNext(RegionHeartbeatRequest.newBuilder().setHeader(header).build());
    while (!(next() instanceof RegionHeartbeatResponse order) || !order.getHeader().hasError()) {
      assertThat(orders).noneMatch(Throwable.class::isInstance);
    }
  }

  /// Sends the heartbeat and returns the error that ends the stream.
  Throwable reportExpectingError(RegionHeartbeatRequest.Builder heartbeat)
      throws InterruptedException {
    reports.onNext(heartbeat.build());
    while (true) {
      if (next() instanceof Throwable end) {
        return end;
      }
    }
  }

  private Object next() throws InterruptedException {
    var event = orders.poll(30, TimeUnit.SECONDS);
    assertThat(event).isNotNull();
    return event;
  }

  HttpResponse<String> send(String method, String path, String body)
      throws IOException, InterruptedException {
    return sendTo(method, "/pd/api/v1" + path, body);
  }

  /// Like [#send], with the whole path and pairs of header names and values.
  HttpResponse<String> sendTo(String method, String path, String body, String... headers)
      throws IOException, InterruptedException {
    var uri = URI.create("http://" + pd.clientAddress() + path);
    var request =
        HttpRequest.newBuilder(uri)
            .version(HttpClient.Version.HTTP_1_1)
            .method(method, HttpRequest.BodyPublishers.ofString(body));
    if (headers.length > 0) {
      request.headers(headers);
    }
    return web.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  JsonNode get(String path) throws IOException, InterruptedException {
    var response = send("GET", path, "");
    assertThat(response.statusCode()).as(path + " " + response.body()).isEqualTo(200);
    return JSON.readTree(response.body());
  }

  /// The ids of the Regions in the response.
  List<Long> regions(String path) throws IOException, InterruptedException {
    return Stream.of(get(path).path("regions"))
        .flatMap(JsonNode::valueStream)
        .map(region -> region.path("id").asLong())
        .toList();
  }

  @Override
  public void close() {
    channel.shutdownNow();
    web.close();
    pd.close();
  }
}
