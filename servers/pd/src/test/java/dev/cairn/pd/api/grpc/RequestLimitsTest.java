package dev.cairn.pd.api.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.grpc.GrpcService;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.net.recovery.RecoveryApi;
import dev.cairn.pd.api.tls.PdTls;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.rpc.tls.Tls;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Collections;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import kvproto.pdpb.BatchScanRegionsRequest;
import kvproto.pdpb.GetRegionByIDRequest;
import kvproto.pdpb.GetRegionRequest;
import kvproto.pdpb.GetRegionResponse;
import kvproto.pdpb.KeyRange;
import kvproto.pdpb.PDGrpc;
import kvproto.pdpb.PeerReport;
import kvproto.pdpb.QueryRegionRequest;
import kvproto.pdpb.QueryRegionResponse;
import kvproto.pdpb.RegionResponse;
import kvproto.pdpb.StoreHeartbeatRequest;
import kvproto.pdpb.StoreHeartbeatResponse;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The limits of a client port with a heap of 256 MiB: 4 MiB for clients and 32 MiB for stores.
@Tag("full")
final class RequestLimitsTest {
  private static final int MIB = 1 << 20;
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final Queue<StreamObserver<GetRegionResponse>> held = new ConcurrentLinkedQueue<>();
  private final AtomicInteger cancelledStreams = new AtomicInteger();
  private final Queue<GetRegionByIDRequest> answered = new ConcurrentLinkedQueue<>();
  private final AtomicInteger queries = new AtomicInteger();
  private final ReconfigurableServer server = openServer();
  private final ManagedChannel channel =
      NettyChannelBuilder.forAddress("127.0.0.1", server.portNumber())
          .usePlaintext()
          .maxInboundMessageSize(128 * MIB)
          .build();

  private final class Service extends PDGrpc.PDImplBase {
    @Override
    public void getRegion(GetRegionRequest request, StreamObserver<GetRegionResponse> out) {
      respond(out, GetRegionResponse.getDefaultInstance());
    }

    /// Responds with a key of as many MiB as the id says.
    @Override
    public void getRegionByID(GetRegionByIDRequest request, StreamObserver<GetRegionResponse> out) {
      var response = GetRegionResponse.newBuilder();
      var key = Collections.nCopies((int) request.getRegionId(), zeros(MIB));
      response.getRegionBuilder().setStartKey(ByteString.copyFrom(key));
      answered.add(request);
      respond(out, response.build());
    }

    /// Responds when the test says so.
    @Override
    public void getPrevRegion(GetRegionRequest request, StreamObserver<GetRegionResponse> out) {
      held.add(out);
    }

    @Override
    public void storeHeartbeat(
        StoreHeartbeatRequest request, StreamObserver<StoreHeartbeatResponse> out) {
      respond(out, StoreHeartbeatResponse.getDefaultInstance());
    }

    @Override
    public StreamObserver<QueryRegionRequest> queryRegion(StreamObserver<QueryRegionResponse> out) {
      return new StreamObserver<>() {
        @Override
        public void onNext(QueryRegionRequest request) {
          queries.incrementAndGet();
          if (request.getNeedBuckets()) {
            var region = RegionResponse.newBuilder();
            region.getRegionBuilder().setStartKey(zeros(65 * MIB));
            out.onNext(QueryRegionResponse.newBuilder().putRegionsById(1, region.build()).build());
            return;
          }
          out.onNext(
              QueryRegionResponse.newBuilder()
                  .addAllKeyIdMap(Collections.nCopies(10_000, -1L))
                  .build());
        }

        @Override
        public void onError(Throwable thrown) {
          cancelledStreams.incrementAndGet();
        }

        @Override
        public void onCompleted() {
          out.onCompleted();
        }
      };
    }
  }

  private static <T> void respond(StreamObserver<T> out, T response) {
    out.onNext(response);
    out.onCompleted();
  }

  private ReconfigurableServer openServer() {
    var limits = RequestLimits.ofClientPort(256L * MIB, PdPermissions.CLIENT_PORT);
    var config =
        new ReconfigurableServer.Config(
            "--client-urls",
            new HostPort("127.0.0.1", 0),
            "test",
            1,
            new PdTls(Tls.NONE, null, SystemEnv.create().loops()),
            PdPermissions.CLIENT_PORT,
            limits);
    HttpService length =
        (_, request) ->
            HttpResponse.of(
                request
                    .aggregate()
                    .thenApply(body -> HttpResponse.of("%d", body.content().length())));
    return ReconfigurableServer.open(
        config,
        builder -> {
          limits.addGrpc(builder, GrpcService.builder().addService(new Service()), grpc -> grpc);
          builder.serviceUnder("/pd", length);
          builder.service(
              "/large",
              (_, _) -> HttpResponse.of(HttpStatus.OK, MediaType.OCTET_STREAM, new byte[65 * MIB]));
        });
  }

  @AfterEach
  void close() {
    channel.shutdownNow();
    server.close();
  }

  private PDGrpc.PDBlockingV2Stub calls(String compression) {
    return PDGrpc.newBlockingV2Stub(channel)
        .withCompression(compression)
        .withDeadlineAfter(TIMEOUT);
  }

  private static ByteString zeros(int bytes) {
    return ByteString.copyFrom(new byte[bytes]);
  }

  private static GetRegionRequest lookup(int keyBytes) {
    return GetRegionRequest.newBuilder().setRegionKey(zeros(keyBytes)).build();
  }

  private static StoreHeartbeatRequest report(int peers, int keyBytes) {
    var peer = PeerReport.newBuilder();
    peer.getRegionStateBuilder().getRegionBuilder().setId(1).setStartKey(zeros(keyBytes));
    var request = StoreHeartbeatRequest.newBuilder();
    request.getStoreReportBuilder().addAllPeerReports(Collections.nCopies(peers, peer.build()));
    return request.build();
  }

  private static void assertTooLarge(ThrowingCallable call, String text) {
    assertThatThrownBy(call)
        .hasMessageStartingWith("RESOURCE_EXHAUSTED")
        .hasMessageContaining(text);
  }

  @ParameterizedTest
  @ValueSource(strings = {"identity", "gzip"})
  void aLargeRequestIsRefusedWithItsLimitAndTheConnectionStaysUsable(String compression)
      throws StatusException {
    for (int i = 0; i < 4; i++) {
      assertTooLarge(
          () -> calls(compression).getRegion(lookup(5 * MIB)),
          "limit of 4194304 bytes for pdpb.PD/GetRegion");
    }
    assertThat(calls(compression).getRegion(lookup(4 * MIB - 16))).isNotNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {"identity", "gzip"})
  void aStreamIsLimitedPerMessage(String compression) throws StatusException, InterruptedException {
    var stream = calls(compression).queryRegion();
    var allowed = QueryRegionRequest.newBuilder().addKeys(zeros(3 * MIB)).build();
    for (int i = 0; i < 12; i++) {
      stream.write(allowed);
      assertThat(stream.read()).isNotNull();
    }
    stream.write(allowed.toBuilder().addKeys(zeros(2 * MIB)).build());
    assertTooLarge(stream::read, "limit of 4194304 bytes for pdpb.PD/QueryRegion");
    await().atMost(TIMEOUT).until(() -> cancelledStreams.get() == 1);
  }

  @Test
  void aSmallRequestThatDecodesToManyObjectsIsRefused() {
    var ranges = Collections.nCopies(MIB, KeyRange.getDefaultInstance());
    var request = BatchScanRegionsRequest.newBuilder().addAllRanges(ranges).build();
    assertTooLarge(() -> calls("gzip").batchScanRegions(request), "too many fields");
  }

  @Test
  void aStoreMaySendALargerReport() throws StatusException {
    assertThat(calls("identity").storeHeartbeat(report(50_000, 200))).isNotNull();
    assertTooLarge(
        () -> calls("gzip").storeHeartbeat(report(33, MIB)),
        "limit of 33554432 bytes for pdpb.PD/StoreHeartbeat");
  }

  @ParameterizedTest
  @ValueSource(strings = {"identity", "gzip"})
  void concurrentRequestsShareAQuotaThatSparesSmallOnesAndStores(String compression)
      throws StatusException {
    var stub = PDGrpc.newFutureStub(channel).withCompression(compression);
    var large = lookup(3 * MIB);
    var sent = Stream.generate(() -> stub.getPrevRegion(large)).limit(16).toList();
    await()
        .atMost(TIMEOUT)
        .until(() -> held.size() + sent.stream().filter(Future::isDone).count() == sent.size());
    assertThat(held).hasSize(10);
    assertThat(sent.stream().filter(Future::isDone).map(Future::exceptionNow))
        .allSatisfy(refused -> {
          assertThat(Status.fromThrowable(refused).getCode()).isEqualTo(Status.Code.UNAVAILABLE);
          assertThat(refused).hasMessageContaining("memory limit of 33554432 bytes");
        });
    assertThat(calls(compression).getRegion(lookup(100))).isNotNull();
    assertThat(calls(compression).storeHeartbeat(report(3, MIB))).isNotNull();

    sent.forEach(call -> call.cancel(true));
    await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .until(() -> calls(compression).getRegion(large) != null);
  }

  @Test
  void aStreamIsNotReadWhileItsResponsesAreNot() throws StatusException, InterruptedException {
    int requests = 400;
    var stream = calls("identity").queryRegion();
    for (int i = 0; i < requests; i++) {
      stream.write(QueryRegionRequest.getDefaultInstance());
    }
    // This follows the stream's requests on the connection.
    assertThat(calls("identity").getRegion(lookup(1))).isNotNull();
    assertThat(queries.get()).isLessThan(requests / 2);
    for (int i = 0; i < requests; i++) {
      assertThat(stream.read()).isNotNull();
    }
  }

  private static GetRegionByIDRequest responseOf(int mebibytes) {
    return GetRegionByIDRequest.newBuilder().setRegionId(mebibytes).build();
  }

  @Test
  void aResponseAboveAQuarterOfTheHeapIsRefused()
      throws StatusException, IOException, InterruptedException {
    var refusal = "larger than PD's limit of 67108864 bytes";
    assertTooLarge(() -> calls("identity").getRegionByID(responseOf(65)), refusal);
    assertThat(post("/large", "text/plain", BodyPublishers.noBody()))
        .startsWith("413")
        .contains(refusal);
    assertThat(calls("identity").getRegionByID(responseOf(1))).isNotNull();
  }

  @Test
  void anUnreadResponseKeepsOutOnlyLargeOnesUntilItsCallEnds() throws StatusException {
    var unread = channel.newCall(PDGrpc.getGetRegionByIDMethod(), CallOptions.DEFAULT);
    unread.start(new ClientCall.Listener<>() {}, new Metadata());
    unread.sendMessage(responseOf(63));
    unread.halfClose();
    await().atMost(TIMEOUT).until(() -> !answered.isEmpty());

    assertThatThrownBy(() -> calls("identity").getRegionByID(responseOf(2)))
        .hasMessageStartingWith("UNAVAILABLE")
        .hasMessageContaining("unread responses");
    assertThat(calls("identity").getRegion(lookup(1))).isNotNull();

    unread.cancel("the client has gone", null);
    await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .until(() -> calls("identity").getRegionByID(responseOf(2)) != null);
  }

  @Test
  void aResponseThatIsTooLargeEndsItsStream() throws StatusException, InterruptedException {
    var stream = calls("identity").queryRegion();
    stream.write(QueryRegionRequest.getDefaultInstance());
    assertThat(stream.read()).isNotNull();
    stream.write(QueryRegionRequest.newBuilder().setNeedBuckets(true).build());
    assertTooLarge(stream::read, "larger than PD's limit");
    await().atMost(TIMEOUT).until(() -> cancelledStreams.get() == 1);
  }

  @Test
  void aStreamMayRespondWithMoreThanTheQuotaOverTime()
      throws StatusException, InterruptedException {
    var stream = calls("identity").queryRegion();
    for (int i = 0; i < 700; i++) {
      stream.write(QueryRegionRequest.getDefaultInstance());
      assertThat(stream.read()).isNotNull();
    }
  }

  private String post(String path, String contentType, BodyPublisher body)
      throws IOException, InterruptedException {
    var request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.portNumber() + path))
            .version(HttpClient.Version.HTTP_1_1)
            .timeout(TIMEOUT)
            .header("Content-Type", contentType)
            .POST(body);
    try (var http = HttpClient.newHttpClient()) {
      var response = http.send(request.build(), BodyHandlers.ofString());
      return response.statusCode() + " " + response.body();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"application/json", "application/grpc"})
  void anHttpBodyIsLimitedWhateverItsTypeAndWithoutALength(String type)
      throws IOException, InterruptedException {
    var body = new byte[5 * MIB];
    var refusal = "413 \"the request exceeds the limit of 4194304 bytes for POST /pd/api/v1/config";
    assertThat(post("/pd/api/v1/config", type, BodyPublishers.ofByteArray(body)))
        .startsWith(refusal);
    var chunked = BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(body));
    assertThat(post("/pd/api/v1/config", type, chunked)).startsWith(refusal);
    assertThat(post("/pd/api/v1/config", type, BodyPublishers.ofByteArray(body, 0, 4 * MIB)))
        .isEqualTo("200 " + 4 * MIB);
    assertThat(post(RecoveryApi.SURVEY, type, chunked)).isEqualTo("200 " + body.length);
  }
}
