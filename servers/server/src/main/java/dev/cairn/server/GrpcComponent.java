package dev.cairn.server;

import dev.cairn.engine.Engine;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.net.access.AccessControl;
import dev.cairn.net.debug.DiagnosticsService;
import dev.cairn.rpc.channel.EventLoops;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.server.admission.MemoryQuota;
import dev.cairn.server.extension.Teardown;
import dev.cairn.server.grpc.CompactHandler;
import dev.cairn.server.grpc.DeadlockService;
import dev.cairn.server.grpc.DebugService;
import dev.cairn.server.grpc.ForwardingProxy;
import dev.cairn.server.grpc.GrpcMetrics;
import dev.cairn.server.grpc.GrpcServer;
import dev.cairn.server.grpc.InFlightRequests;
import dev.cairn.server.grpc.ResponseMemoryQuota;
import dev.cairn.server.grpc.StartupGate;
import dev.cairn.server.grpc.TikvService;
import dev.cairn.server.grpc.access.RequestAuthorizer;
import dev.cairn.server.grpc.access.RequestPolicy;
import dev.cairn.server.grpc.access.StorePermissions;
import dev.cairn.server.handler.MeteredHandler;
import dev.cairn.server.handler.Rpc;
import dev.cairn.server.handler.RpcTable;
import dev.cairn.server.pd.RequestCounts;
import dev.cairn.server.pd.StoreAddressCache;
import dev.cairn.server.trace.CompletedRequest;
import dev.cairn.server.trace.OtlpTraceExporter;
import dev.cairn.server.trace.RequestTracer;
import dev.cairn.server.trace.SlowLog;
import dev.cairn.server.trace.SlowRequests;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Owns a store's gRPC port and the services and request tracing behind it.
///
/// Opens before the Raft store, because PD must be given the bound address first. Until then
/// [StartupGate] rejects requests.
final class GrpcComponent implements AutoCloseable {
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(1);

  private final GrpcServer server;
  private final TikvService service;
  private final GrpcMetrics metrics;
  private final ActivityReporter activity;

  private final Teardown teardown;

  /// What the services use from other components.
  ///
  /// @param inFlight tracks the requests that wait for a response
  record Dependencies(
      ClusterHandles handles,
      Engine engine,
      TransactionComponent txn,
      RequestComponent requests,
      StoreAddressCache addresses,
      InFlightRequests inFlight) {}

  GrpcComponent(ServerContext context, EventLoops eventLoops, Dependencies dependencies) {
    var env = context.env();
    var config = context.config();
    var memory = context.memory();
    var txn = dependencies.txn();
    var cluster = dependencies.handles().cluster();
    var access = dependencies.handles().access();
    var extensions = dependencies.requests().extensions();
    var reads = extensions.paths().reads();
    try (var opened = new Teardown()) {
      var slowLog = new SlowLog(() -> context.settings().get().slowLogThreshold());
      var slow = new SlowRequests(slowLog, env.clock());
      metrics =
          new GrpcMetrics(
              context.metrics(),
              env.clock(),
              openTracing(context, slowLog, opened).andThen(slow),
              access);
      activity = new ActivityReporter(context, metrics, slow, txn.transactions());
      var relay =
          new ForwardingProxy(
              cluster.channels(), dependencies.addresses()::contains, reads.quota());
      service = tikvService(context, dependencies, metrics);
      var tikv = relay.wrap(service);
      var compactions =
          new CompactHandler(
              dependencies.engine(), env.loops().pool("compact", 1, 1, context.onFatal()));
      opened.push("manual compaction", compactions::close);
      var debug =
          new DebugService(
              context.gate()::store,
              dependencies.handles().clusterId(),
              config.storage().rawFormat(),
              reads.pool(),
              compactions,
              context.onRequestFailure());
      var deadlock = new DeadlockService(txn.detector(), txn.transactions()::lockWaits);
      var diagnostics = new DiagnosticsService(env.loops(), config.storage().dataDir());
      var inbound =
          new MemoryQuota(
              "partly received requests", memory.arriving(), env.clock(), context.shedLoad());
      var limits =
          new GrpcServer.Limits(
              Math.toIntExact(memory.messageMax()),
              config.server().grpcConcurrentStream(),
              inbound);
      var listen =
          new GrpcServer.ListenConfig(
              HostPort.parse(config.server().addr(), "--addr"),
              "--addr",
              cluster.tls(),
              access == null ? null : authorizer(context, access, dependencies.requests()));
      server =
          GrpcServer.start(
              eventLoops,
              listen,
              limits,
              metrics.failures(),
              extensions.services(tikv, debug, deadlock, diagnostics));
      opened.push("gRPC port", server::close);
      teardown = opened.transfer();
    }
  }

  RequestCounts requestCounts() {
    return metrics.requestCounts();
  }

  ActivityReporter activity() {
    return activity;
  }

  private static RequestAuthorizer authorizer(
      ServerContext context, AccessControl access, RequestComponent requests) {
    var rpcs = new RpcTable(requests.rpcs().stream().map(Rpc.Bound::rpc).toList());
    var permissions = requests.extensions().addPermissions(StorePermissions.of(rpcs));
    var format = context.config().storage().rawFormat();
    return new RequestAuthorizer(
        access, new RequestPolicy(rpcs, permissions, format, id -> ledRegion(context.gate(), id)));
  }

  private static Optional<Region> ledRegion(StartupGate gate, long id) {
    var store = gate.store();
    return store == null ? Optional.empty() : store.leaderRegion(id).map(RegionView::region);
  }

  private static TikvService tikvService(
      ServerContext context, Dependencies dependencies, GrpcMetrics metrics) {
    var clock = context.env().clock();
    var requests = dependencies.requests();
    var paths = requests.extensions().paths();
    var memory = paths.reads().memory();
    return new TikvService(
        dependencies.handles().clusterId(),
        requests.rpcs(),
        context.gate(),
        metrics,
        new TikvService.LoadTracking(
            paths.reads().quota()::loadPercent,
            new ResponseMemoryQuota(memory.responses()),
            requests.feedback(),
            dependencies.inFlight(),
            clock,
            paths.limiter(),
            paths.observer(),
            requests.admission(),
            new MeteredHandler.Dependencies(context.gate(), memory, GrpcServer::currentEventLoop)),
        context.onRequestFailure());
  }

  /// Returns the listener that feeds the slow log and, if configured, the trace collector.
  private static CompletedRequest.Listener openTracing(
      ServerContext context, SlowLog slowLog, Teardown opened) {
    var env = context.env();
    var settings = context.settings();

    var endpoint = context.config().tracing().otlpEndpoint();
    if (endpoint.isEmpty()) {
      return slowLog;
    }
    var collector =
        new OtlpTraceExporter(endpoint, "cairn-store", context.config().server().addr());
    opened.push("trace exporter", collector::close);
    var spans =
        new RequestTracer(
            collector,
            slowLog,
            () -> settings.get().tracing().sampleRatio(),
            env.clock(),
            env.random());
    return slowLog.andThen(spans);
  }

  GrpcServer server() {
    return server;
  }

  List<String> methods() {
    return server.methods();
  }

  HostPort address() {
    return server.address();
  }

  /// Sets the status that the gRPC health service reports.
  void setServing(boolean serving) {
    server.setServing(serving);
  }

  /// Refuses new calls, and ends the clients' streams without leaving a request undetermined.
  void drain() {
    server.refuseNewCalls();
    service.drainStreams(DRAIN_TIMEOUT);
  }

  /// Closes the port after giving calls in flight `grace` to finish. The rest stays open.
  void closePort(Duration grace) {
    server.close(grace);
  }

  @Override
  public void close() {
    teardown.close();
  }
}
