package dev.cairn.server;

import dev.cairn.base.env.Loops;
import dev.cairn.base.env.QueueLoad;
import dev.cairn.engine.replicated.DiskUsage;
import dev.cairn.net.channel.EventLoops;
import dev.cairn.net.channel.HostPort;
import dev.cairn.net.tls.Tls;
import dev.cairn.server.admission.Admission;
import dev.cairn.server.bulk.BulkLoad;
import dev.cairn.server.config.Derived;
import dev.cairn.server.grpc.DeadlockService;
import dev.cairn.server.grpc.DebugService;
import dev.cairn.server.grpc.Door;
import dev.cairn.server.grpc.GrpcFront;
import dev.cairn.server.grpc.GrpcMetrics;
import dev.cairn.server.grpc.ImportService;
import dev.cairn.server.grpc.InFlightRequests;
import dev.cairn.server.grpc.Outgoing;
import dev.cairn.server.grpc.Relay;
import dev.cairn.server.grpc.TikvService;
import dev.cairn.server.operation.Reading;
import dev.cairn.server.raw.RawKind;
import dev.cairn.server.raw.RawOperations;
import dev.cairn.server.region.HealthFeedbackSource;
import dev.cairn.server.region.RegionOperations;
import dev.cairn.server.trace.AnsweredRequest;
import dev.cairn.server.trace.Collector;
import dev.cairn.server.trace.SlowLog;
import dev.cairn.server.trace.Spans;
import dev.cairn.server.txn.TxnOperations;
import dev.cairn.server.txn.VersionKind;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;

/// Owns a store's gRPC port and the services, read pool and request tracing behind it.
///
/// Opens before the Raft store, because PD must be given the bound address first. Until then [Door]
/// rejects requests.
final class GrpcComponent implements AutoCloseable {
  private final GrpcFront server;
  private final Teardown teardown;

  /// What the services use from other components.
  ///
  /// @param admission limits the memory of requests in flight
  /// @param diskPool runs point reads that miss the block cache
  /// @param safeTimestamp the store-wide safe ts for stale reads
  record Dependencies(
      long clusterId,
      Relay relay,
      TransactionComponent txn,
      Admission admission,
      Loops.Pool diskPool,
      InFlightRequests inFlight,
      LongSupplier safeTimestamp) {}

  GrpcComponent(ServerContext context, EventLoops eventLoops, Tls tls, Dependencies dependencies)
      throws IOException {
    var env = context.env();
    var config = context.config();
    var memory = context.memory();
    var txn = dependencies.txn();
    try (var opened = new Teardown()) {
      var readPool =
          env.loops()
              .pool(
                  "raw-read",
                  config.readpool().maxThreadCount(),
                  config.readpool().maxTasks(),
                  context.onFatal());
      opened.push("read pool", readPool::close);
      var tikv = tikvService(context, dependencies, readPool, openTracing(context, opened));
      var debug =
          new DebugService(
              context.gate()::store,
              dependencies.clusterId(),
              config.storage().rawFormat(),
              readPool,
              context.onRequestFailure());
      var deadlock = new DeadlockService(txn.detector(), txn.transactions()::lockWaits);
      var importer = openImportService(context, readPool, dependencies.admission(), opened);
      var inbound = new Admission("partly received requests", memory.arriving(), env.clock());
      var limits =
          new GrpcFront.Limits(
              Math.toIntExact(memory.messageMax()),
              config.server().grpcConcurrentStream(),
              inbound);
      var listen =
          new GrpcFront.Place(HostPort.parse(config.server().addr(), "--addr"), "--addr", tls);
      server =
          GrpcFront.start(
              eventLoops,
              listen,
              limits,
              List.of(dependencies.relay().before(tikv), debug, deadlock, importer));
      opened.push("gRPC port", server::close);
      teardown = opened.transfer();
    }
  }

  private static TikvService tikvService(
      ServerContext context,
      Dependencies dependencies,
      Loops.Pool readPool,
      AnsweredRequest.Listener tracing) {
    var clock = context.env().clock();
    var config = context.config();
    var memory = context.memory();
    var gate = context.gate();
    var admission = dependencies.admission();
    var readLoad = new QueueLoad(clock, config.readpool().maxThreadCount());
    var reads = new Reading(gate, dependencies.diskPool(), readPool, readLoad, admission, clock);
    var responses = new Admission("responses that clients have not read", memory.answers(), clock);
    var feedback = new HealthFeedbackSource(() -> storeIdOrZero(gate), () -> slowScore(gate));
    return new TikvService(
        dependencies.clusterId(),
        new TikvService.Operations(
            RawOperations.over(reads, Derived.rawRules(config, memory, clock)),
            TxnOperations.over(
                reads, dependencies.txn().handlerDependencies(), Derived.txnRules(config, memory)),
            RegionOperations.over(
                gate, gate, config.storage().rawFormat(), dependencies.safeTimestamp(), feedback)),
        gate,
        new GrpcMetrics(context.metrics(), clock, tracing),
        new TikvService.Load(
            admission::loadPercent,
            new Outgoing(responses),
            feedback,
            dependencies.inFlight(),
            clock),
        context.onRequestFailure());
  }

  private static ImportService openImportService(
      ServerContext context, Loops.Pool readPool, Admission admission, Teardown opened)
      throws IOException {
    var env = context.env();
    var config = context.config();
    var gate = context.gate();
    var loop = env.loops().open("import", context.onFatal());
    opened.push("import thread", loop::close);
    var directory = config.storage().dataDir().resolve("import");
    var importer =
        BulkLoad.open(
            new BulkLoad.Parts(
                gate, readPool, loop, admission, () -> hasDiskSpace(gate), env, directory));
    var formats =
        new ImportService.Kinds(
            new VersionKind(Derived.txnRules(config, context.memory())),
            new RawKind(Derived.rawRules(config, context.memory(), env.clock())));
    return new ImportService(importer, formats, context.onRequestFailure());
  }

  /// Returns the listener that feeds the slow log and, if configured, the trace collector.
  private static AnsweredRequest.Listener openTracing(ServerContext context, Teardown opened) {
    var env = context.env();
    var settings = context.settings();
    var slowLog = new SlowLog(() -> settings.get().slowLogThreshold());
    var endpoint = context.config().tracing().otlpEndpoint();
    if (endpoint.isEmpty()) {
      return slowLog;
    }
    var collector = new Collector(endpoint, "cairn-store", context.config().server().addr());
    opened.push("trace exporter", collector::close);
    var spans =
        new Spans(
            collector,
            slowLog,
            () -> settings.get().tracing().sampleRatio(),
            env.clock(),
            env.dice());
    return request -> {
      slowLog.answered(request);
      spans.answered(request);
    };
  }

  private static boolean hasDiskSpace(Door gate) {
    var store = gate.store();
    return store == null || store.diskUsage() == DiskUsage.NORMAL;
  }

  private static int slowScore(Door gate) {
    var store = gate.store();
    return store == null ? 1 : store.health().state().score();
  }

  private static long storeIdOrZero(Door gate) {
    var store = gate.store();
    return store == null ? 0 : store.id();
  }

  HostPort address() {
    return server.address();
  }

  /// Sets the status that the gRPC health service reports.
  void setServing(boolean serving) {
    server.serving(serving);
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
