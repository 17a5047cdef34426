package dev.cairn.server;

import dev.cairn.backup.full.FullBackupWorker;
import dev.cairn.backup.log.RangeDeletionGuard;
import dev.cairn.backup.storage.Storages;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loops;
import dev.cairn.base.env.QueueLoad;
import dev.cairn.engine.Engine;
import dev.cairn.engine.replicated.DiskUsage;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.net.access.AccessControl;
import dev.cairn.net.channel.EventLoops;
import dev.cairn.net.channel.HostPort;
import dev.cairn.net.tls.Tls;
import dev.cairn.server.admission.MemoryQuota;
import dev.cairn.server.config.ComponentConfigs;
import dev.cairn.server.function.FunctionRuntime;
import dev.cairn.server.grpc.BackupService;
import dev.cairn.server.grpc.CallerNames;
import dev.cairn.server.grpc.CompactHandler;
import dev.cairn.server.grpc.DeadlockService;
import dev.cairn.server.grpc.DebugService;
import dev.cairn.server.grpc.ExtraServices;
import dev.cairn.server.grpc.ForwardingProxy;
import dev.cairn.server.grpc.GrpcMetrics;
import dev.cairn.server.grpc.GrpcServer;
import dev.cairn.server.grpc.ImportService;
import dev.cairn.server.grpc.InFlightRequests;
import dev.cairn.server.grpc.ResponseMemoryQuota;
import dev.cairn.server.grpc.StartupGate;
import dev.cairn.server.grpc.TikvService;
import dev.cairn.server.grpc.access.RequestAuthorizer;
import dev.cairn.server.grpc.access.RequestPolicy;
import dev.cairn.server.handler.ReadExecutor;
import dev.cairn.server.importer.SstImporter;
import dev.cairn.server.pd.RequestCounts;
import dev.cairn.server.quota.TenantLimiter;
import dev.cairn.server.raw.RawImportFormat;
import dev.cairn.server.raw.RawRpcs;
import dev.cairn.server.region.HealthFeedbackSource;
import dev.cairn.server.region.RegionRpcs;
import dev.cairn.server.rpc.RpcTable;
import dev.cairn.server.trace.CompletedRequest;
import dev.cairn.server.trace.OtlpTraceExporter;
import dev.cairn.server.trace.RequestTracer;
import dev.cairn.server.trace.SlowLog;
import dev.cairn.server.trace.SlowRequests;
import dev.cairn.server.txn.DuplicateScan;
import dev.cairn.server.txn.TxnImportFormat;
import dev.cairn.server.txn.TxnRpcs;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Owns a store's gRPC port and the services, read pool and request tracing behind it.
///
/// Opens before the Raft store, because PD must be given the bound address first. Until then
/// [StartupGate] rejects requests.
final class GrpcComponent implements AutoCloseable {
  private final GrpcServer server;
  private final GrpcMetrics metrics;
  private final ActivityReporter activity;
  private final TenantLimiter tenants;
  private final FunctionRuntime functions;
  private final Teardown teardown;

  /// What the services use from other components.
  ///
  /// @param quota limits the memory of requests in flight
  /// @param diskPool runs point reads that miss the block cache
  /// @param safeTimestamp the store-wide safe ts for stale reads
  /// @param extraServices the services that other components own
  record Dependencies(
      long clusterId,
      ForwardingProxy relay,
      TransactionComponent txn,
      MemoryQuota quota,
      Loops.Pool diskPool,
      InFlightRequests inFlight,
      LongSupplier safeTimestamp,
      RangeDeletionGuard kv,
      Engine engine,
      ExtraServices extraServices) {}

  GrpcComponent(
      ServerContext context,
      EventLoops eventLoops,
      Tls tls,
      @Nullable AccessControl access,
      Dependencies dependencies)
      throws IOException {
    var env = context.env();
    var config = context.config();
    var memory = context.memory();
    var txn = dependencies.txn();
    try (var opened = new Teardown()) {
      var readPool = openReadPool(context);
      opened.push("read pool", readPool::close);
      var slowLog = new SlowLog(() -> context.settings().get().slowLogThreshold());
      var slow = new SlowRequests(slowLog, env.clock());
      metrics =
          new GrpcMetrics(
              context.metrics(),
              env.clock(),
              openTracing(context, slowLog, opened).andThen(slow),
              access);
      activity = new ActivityReporter(context, metrics, slow);
      var reads = readExecutor(context, dependencies, readPool);
      tenants = tenantLimiter(context);
      functions = openFunctions(context, dependencies);
      opened.push("functions", functions::close);
      var tikv = tikvService(context, dependencies, reads, metrics, tenants, functions);
      var compactions =
          new CompactHandler(
              dependencies.engine(), env.loops().pool("compact", 1, 1, context.onFatal()));
      opened.push("manual compaction", compactions::close);
      var debug =
          new DebugService(
              context.gate()::store,
              dependencies.clusterId(),
              config.storage().rawFormat(),
              readPool,
              compactions,
              context.onRequestFailure());
      var deadlock = new DeadlockService(txn.detector(), txn.transactions()::lockWaits);
      var importer = openImportService(context, reads, opened);
      var backup = openBackupService(context, dependencies, opened);
      var inbound = new MemoryQuota("partly received requests", memory.arriving(), env.clock());
      var limits =
          new GrpcServer.Limits(
              Math.toIntExact(memory.messageMax()),
              config.server().grpcConcurrentStream(),
              inbound);
      var listen =
          new GrpcServer.ListenConfig(
              HostPort.parse(config.server().addr(), "--addr"),
              "--addr",
              tls,
              access == null ? null : authorizer(context, access));
      server =
          GrpcServer.start(
              eventLoops,
              listen,
              limits,
              metrics.failures(),
              dependencies
                  .extraServices()
                  .after(
                      List.of(dependencies.relay().wrap(tikv), debug, deadlock, importer, backup)));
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

  TenantLimiter tenants() {
    return tenants;
  }

  FunctionRuntime functions() {
    return functions;
  }

  private static FunctionRuntime openFunctions(ServerContext context, Dependencies dependencies) {
    var rules =
        ComponentConfigs.rawRules(context.config(), context.memory(), context.clusterClock());
    var env = context.unwatchedEnv();
    return new FunctionRuntime(
        new FunctionRuntime.Dependencies(
            new Env(context.clusterClock(), env.random(), env.disk(), env.loops()),
            dependencies.kv(),
            rules.format(),
            rules.keyBytesMax(),
            dependencies.txn().handlerDependencies().format(),
            CallerNames::current,
            context.onRequestFailure(),
            context.onFatal()),
        context.config().readpool().maxThreadCount(),
        context.memory().heap(),
        context.metrics());
  }

  private static Loops.Pool openReadPool(ServerContext context) {
    var pool = context.config().readpool();
    return context
        .env()
        .loops()
        .pool("raw-read", pool.maxThreadCount(), pool.maxTasks(), context.onFatal());
  }

  private static TenantLimiter tenantLimiter(ServerContext context) {
    var clock = context.env().clock();
    var waiting =
        new MemoryQuota("requests that wait for a quota", context.memory().arriving() / 4, clock);
    return new TenantLimiter(
        new TenantLimiter.Dependencies(
            clock,
            context.config().storage().rawFormat(),
            CallerNames::current,
            waiting,
            GrpcServer::scheduleOnEventLoop),
        context.metrics());
  }

  private static RequestAuthorizer authorizer(ServerContext context, AccessControl access) {
    var format = context.config().storage().rawFormat();
    return new RequestAuthorizer(
        access, new RequestPolicy(format, id -> ledRegion(context.gate(), id)));
  }

  private static Optional<Region> ledRegion(StartupGate gate, long id) {
    var store = gate.store();
    if (store == null) {
      return Optional.empty();
    }
    return store.leaderRegions().stream()
        .map(RegionView::region)
        .filter(region -> region.id() == id)
        .findAny();
  }

  private static ReadExecutor readExecutor(
      ServerContext context, Dependencies dependencies, Loops.Pool readPool) {
    var clock = context.clusterClock();
    var load = new QueueLoad(clock, context.config().readpool().maxThreadCount());
    return new ReadExecutor(
        dependencies.kv(), dependencies.diskPool(), readPool, load, dependencies.quota(), clock);
  }

  private static TikvService tikvService(
      ServerContext context,
      Dependencies dependencies,
      ReadExecutor reads,
      GrpcMetrics metrics,
      TenantLimiter tenants,
      FunctionRuntime functions) {
    var clock = context.env().clock();
    var config = context.config();
    var memory = context.memory();
    var gate = context.gate();
    var quota = dependencies.quota();
    var responses =
        new MemoryQuota("responses that clients have not read", memory.answers(), clock);
    var feedback = new HealthFeedbackSource(() -> storeIdOrZero(gate), () -> slowScore(gate));
    var txn = dependencies.txn().handlerDependencies();
    var txnRules = ComponentConfigs.txnRules(config, memory);
    return new TikvService(
        dependencies.clusterId(),
        RpcTable.bind(
            new RawRpcs(
                reads,
                ComponentConfigs.rawRules(config, memory, context.clusterClock()),
                () -> context.capAtOwnClock(dependencies.txn().maxTsLimit().estimate()),
                functions),
            new TxnRpcs(reads, txn, txnRules, context.env().random(), memory.coprocessorRequest()),
            new RegionRpcs(
                gate,
                (range, done) -> dependencies.kv().destroyRange(range, gate::destroyRange, done),
                config.storage().rawFormat(),
                dependencies.safeTimestamp(),
                feedback)),
        gate,
        metrics,
        new TikvService.LoadTracking(
            quota::loadPercent,
            new ResponseMemoryQuota(responses),
            feedback,
            dependencies.inFlight(),
            clock,
            tenants),
        context.onRequestFailure());
  }

  private static ImportService openImportService(
      ServerContext context, ReadExecutor reads, Teardown opened) throws IOException {
    var env = context.env();
    var config = context.config();
    var gate = context.gate();
    var loop = env.loops().open("import", context.onFatal());
    opened.push("import thread", loop::close);
    var directory = config.storage().dataDir().resolve("import");
    var importer =
        SstImporter.open(
            new SstImporter.Dependencies(
                reads.kv(),
                reads.pool(),
                loop,
                reads.quota(),
                () -> hasDiskSpace(gate),
                env,
                directory));
    var formats =
        new ImportService.Formats(
            new TxnImportFormat(ComponentConfigs.txnRules(config, context.memory())),
            new RawImportFormat(
                ComponentConfigs.rawRules(config, context.memory(), context.clusterClock())));
    return new ImportService(
        importer, formats, new DuplicateScan(reads), context.onRequestFailure());
  }

  private static BackupService openBackupService(
      ServerContext context, Dependencies dependencies, Teardown opened) {
    var env = context.env();
    var format = context.config().storage().rawFormat();
    var txn = dependencies.txn();
    var worker =
        new FullBackupWorker(
            new FullBackupWorker.Dependencies(
                txn.locks(),
                txn.maxTsLimit(),
                format,
                env,
                context.memory().heap() / FullBackupWorker.HEAP_SHARES,
                context.onRequestFailure(),
                context.onFatal()));
    opened.push("backup worker", worker::close);
    return new BackupService(
        context.gate(),
        dependencies.clusterId(),
        format,
        worker,
        config -> Storages.open(config, env));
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

  private static boolean hasDiskSpace(StartupGate gate) {
    var store = gate.store();
    return store == null || store.diskUsage() == DiskUsage.NORMAL;
  }

  private static int slowScore(StartupGate gate) {
    var store = gate.store();
    return store == null ? 1 : store.health().state().score();
  }

  private static long storeIdOrZero(StartupGate gate) {
    var store = gate.store();
    return store == null ? 0 : store.id();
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

  /// Closes the port after giving calls in flight `grace` to finish. The rest stays open.
  void closePort(Duration grace) {
    server.close(grace);
  }

  @Override
  public void close() {
    teardown.close();
  }
}
