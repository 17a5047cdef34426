package dev.cairn.pd.api.grpc;

import com.google.protobuf.ByteString;
import com.linecorp.armeria.server.grpc.GrpcService;
import dev.cairn.base.env.Clock;
import dev.cairn.base.error.Invariant;
import dev.cairn.net.warmup.WarmUp;
import dev.cairn.pd.api.admission.MethodLimitRegistry;
import dev.cairn.pd.api.admission.ShedQueries;
import dev.cairn.pd.api.admission.SlowQueryExecutor;
import dev.cairn.pd.api.tls.PdTls;
import dev.cairn.pd.metadata.kv.MemoryMetaStore;
import dev.cairn.rpc.channel.ChannelPool;
import dev.cairn.rpc.channel.EventLoops;
import dev.cairn.rpc.channel.HostPort;
import io.grpc.Channel;
import io.grpc.StatusException;
import io.grpc.stub.ClientCalls;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import java.util.Set;
import kvproto.pdpb.BatchScanRegionsRequest;
import kvproto.pdpb.GetRegionByIDRequest;
import kvproto.pdpb.GetRegionRequest;
import kvproto.pdpb.KeyRange;
import kvproto.pdpb.PDGrpc;
import kvproto.pdpb.QueryRegionRequest;
import kvproto.pdpb.RequestHeader;
import kvproto.pdpb.ScanRegionsRequest;
import kvproto.pdpb.TsoRequest;

/// Warms up a PD member, in any role, with timestamps and Region lookups from a [ScratchPdService].
/// Its loopback port has the member's certificates and roles, and its own threads and metrics.
///
/// @param hosts the hosts in the member's certificate; empty without TLS
public record PdWarmUp(WarmUp warmUp, Clock clock, PdTls tls, List<String> hosts)
    implements WarmUp.Workload {
  private static final int TIMESTAMPS_PER_ROUND = 32;

  /// By then the compiler has seen enough calls to optimize the path of a timestamp.
  private static final int ROUNDS_MAX = 1_000;

  private static final RequestHeader HEADER =
      RequestHeader.newBuilder().setClusterId(ScratchPdService.CLUSTER_ID).build();
  private static final ByteString KEY = ByteString.copyFromUtf8("warm-up");

  @Override
  public void run() throws StatusException, InterruptedException {
    var shed = new ShedQueries(new PrometheusRegistry(), clock);
    var loops = warmUp.scratchLoops();
    try (var pool = SlowQueryExecutor.open(loops, clock, shed, warmUp::fail);
        var port = openPort(new PdService.Threads(pool, pool), shed);
        var eventLoops = EventLoops.open(WarmUp.THREAD_PREFIX + "grpc", 1);
        var channels = ChannelPool.toLoopback(eventLoops, loops, tls.tls())) {
      var host = hosts.isEmpty() ? WarmUp.LISTEN.host() : hosts.getFirst();
      sendRounds(channels.channel(new HostPort(host, port.portNumber()).toString()));
    }
  }

  private ReconfigurableServer openPort(PdService.Threads threads, ShedQueries shed) {
    var meta = new MemoryMetaStore();
    var services =
        GrpcService.builder()
            .intercept(new NamespaceInterceptor(), new EtcdReadInterceptor())
            .addService(new ScratchPdService(meta, clock, threads, warmUp::fail));
    var metrics = new RpcLatencyMetrics(new PrometheusRegistry(), clock, null);
    var methodLimits = new MethodLimitRegistry(meta, clock, Set.of());
    var limits =
        RequestLimits.ofClientPort(Runtime.getRuntime().maxMemory(), PdPermissions.CLIENT_PORT);
    var config =
        new ReconfigurableServer.Config(
            "the warm-up",
            WarmUp.LISTEN,
            WarmUp.THREAD_PREFIX + "pd",
            1,
            tls,
            PdPermissions.CLIENT_PORT,
            limits);
    return ReconfigurableServer.open(
        config,
        server ->
            limits.addGrpc(
                server,
                services,
                service ->
                    metrics.decorate(new RateLimitDecorator(service, methodLimits, shed, clock))));
  }

  private void sendRounds(Channel channel) throws StatusException, InterruptedException {
    var pd = PDGrpc.newBlockingStub(channel).withDeadlineAfter(warmUp.callTimeout());
    var timestamps =
        ClientCalls.blockingBidiStreamingCall(channel, PDGrpc.getTsoMethod(), pd.getCallOptions());
    var queries =
        ClientCalls.blockingBidiStreamingCall(
            channel, PDGrpc.getQueryRegionMethod(), pd.getCallOptions());
    int rounds = 0;
    do {
      for (int count = 1; count <= TIMESTAMPS_PER_ROUND; count++) {
        timestamps.write(TsoRequest.newBuilder().setHeader(HEADER).setCount(count).build());
        var _ = timestamps.read();
      }
      queries.write(QueryRegionRequest.newBuilder().setHeader(HEADER).addKeys(KEY).build());
      var _ = queries.read();
      lookUpRegions(pd);
      warmUp.countRound();
    } while (++rounds < ROUNDS_MAX && !warmUp.isOver());
  }

  private static void lookUpRegions(PDGrpc.PDBlockingStub pd) {
    var found =
        pd.getRegion(GetRegionRequest.newBuilder().setHeader(HEADER).setRegionKey(KEY).build());
    Invariant.check(found.hasLeader(), "the scratch Region has a leader");
    var _ =
        pd.getRegionByID(
            GetRegionByIDRequest.newBuilder()
                .setHeader(HEADER)
                .setRegionId(ScratchPdService.REGION_ID)
                .build());
    var _ =
        pd.scanRegions(ScanRegionsRequest.newBuilder().setHeader(HEADER).setStartKey(KEY).build());
    var _ =
        pd.batchScanRegions(
            BatchScanRegionsRequest.newBuilder()
                .setHeader(HEADER)
                .addRanges(KeyRange.newBuilder().setStartKey(KEY))
                .build());
  }
}
