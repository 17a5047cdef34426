package dev.cairn.server;

import dev.cairn.base.env.Loops;
import dev.cairn.base.env.QueueLoad;
import dev.cairn.engine.replicated.DiskUsage;
import dev.cairn.mvcc.concurrency.ValueLatchingKv;
import dev.cairn.mvcc.history.BreakRecorder;
import dev.cairn.mvcc.history.BreakRecordingKv;
import dev.cairn.mvcc.record.PairClassifier;
import dev.cairn.rpc.placement.BreakClient;
import dev.cairn.server.admission.MemoryAdmission;
import dev.cairn.server.admission.MemoryQuota;
import dev.cairn.server.admission.StoreAdmission;
import dev.cairn.server.extension.OpenExtensions;
import dev.cairn.server.extension.RequestPaths;
import dev.cairn.server.extension.StoreContext;
import dev.cairn.server.extension.StoreExtension;
import dev.cairn.server.extension.Teardown;
import dev.cairn.server.grpc.GrpcServer;
import dev.cairn.server.grpc.StartupGate;
import dev.cairn.server.handler.ReadExecutor;
import dev.cairn.server.handler.Rpc;
import dev.cairn.server.raw.RawRpcs;
import dev.cairn.server.raw.RawRules;
import dev.cairn.server.region.HealthFeedbackSource;
import dev.cairn.server.region.RegionRpcs;
import dev.cairn.server.txn.TxnRpcs;
import dev.cairn.server.txn.TxnRules;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;

/// Owns the paths of client requests: admission, the read pool, the extensions and the handlers of
/// the RPC table.
final class RequestComponent {
  private final OpenExtensions extensions;
  private final HealthFeedbackSource feedback;
  private final StoreAdmission admission;
  private final List<Rpc.Bound<?, ?>> rpcs;

  /// What the handlers use from other components.
  ///
  /// @param quota limits the memory of requests in flight
  /// @param diskPool runs point reads that miss the block cache
  /// @param safeTimestamp the store-wide safe ts for stale reads
  record Dependencies(
      ClusterHandles handles,
      TransactionComponent txn,
      MemoryQuota quota,
      Loops.Pool diskPool,
      LongSupplier safeTimestamp) {}

  /// Registers its threads with `teardown`, which the extensions also use when they start.
  RequestComponent(
      ServerContext context,
      Dependencies dependencies,
      List<StoreExtension.Provider> providers,
      Teardown teardown)
      throws IOException {
    var gate = context.gate();
    var txn = dependencies.txn();
    var shared = extensionContext(context, dependencies, teardown);
    extensions = OpenExtensions.open(providers, shared, openPaths(context, dependencies, teardown));
    feedback = new HealthFeedbackSource(() -> storeIdOrZero(gate), () -> slowScore(gate));
    var paths = extensions.paths();
    admission = openAdmission(context, dependencies);
    rpcs =
        extensions.rpcs(
            new RawRpcs(
                paths.reads(),
                shared.rawRules(),
                () -> context.capAtOwnClock(txn.maxTsLimit().estimate()),
                paths.rawWrites(),
                txn.valueLatch()),
            new TxnRpcs(paths.reads(), shared.txn(), shared.txnRules()),
            new RegionRpcs(
                gate, paths.destroyer(), shared.format(), dependencies.safeTimestamp(), feedback));
  }

  private static StoreContext extensionContext(
      ServerContext context, Dependencies dependencies, Teardown teardown) {
    var storage = context.config().storage();
    var messageMax = context.memory().messageMax();
    return new StoreContext(
        dependencies.handles().clusterId(),
        context.env(),
        context.unwatchedEnv(),
        storage.dataDir(),
        context.settings().tables(),
        context.memory(),
        context.metrics(),
        context.gate(),
        () -> hasDiskSpace(context.gate()),
        new RawRules(
            storage.rawFormat(), storage.maxKeySize().toInt(), messageMax, context.clusterClock()),
        new TxnRules(storage.rawFormat(), storage.maxKeySize().toInt(), messageMax),
        dependencies.txn().handlerDependencies(),
        dependencies.handles().access(),
        teardown,
        context.onFatal(),
        context.onRequestFailure());
  }

  /// The paths before any extension, on which writes outside transactions record breaks in history.
  private static RequestPaths openPaths(
      ServerContext context, Dependencies dependencies, Teardown teardown) {
    var env = context.env();
    var gate = context.gate();
    var breakLoop = env.loops().open("breaks", context.onFatal());
    teardown.push("break recorder", breakLoop::close);
    var kv =
        new BreakRecordingKv(
            new ValueLatchingKv(gate, dependencies.txn().valueLatch()),
            new BreakRecorder(
                new BreakClient(dependencies.handles().cluster().pd()), breakLoop, env.random()),
            new PairClassifier(context.config().storage().rawFormat()));
    var size = context.config().readpool();
    var readPool =
        env.loops().pool("raw-read", size.maxThreadCount(), size.maxTasks(), context.onFatal());
    teardown.push("read pool", readPool::close);
    var clock = context.clusterClock();
    var load = new QueueLoad(clock, size.maxThreadCount());
    return new RequestPaths(
        new ReadExecutor(
            kv, dependencies.diskPool(), readPool, load, openMemory(context, dependencies), clock),
        (range, done) ->
            kv.destroyRange(
                range,
                gate::destroyRange,
                (error, open) -> {
                  var _ = open.end(0).thenRun(() -> done.accept(error));
                }));
  }

  private static MemoryAdmission openMemory(ServerContext context, Dependencies dependencies) {
    var responses =
        new MemoryQuota(
            "responses that clients have not read",
            context.memory().answers(),
            context.env().clock(),
            context.shedLoad());
    return new MemoryAdmission(
        dependencies.quota(),
        responses,
        context.memory().messageMax(),
        dependencies.txn().transactions()::runAfter);
  }

  private static StoreAdmission openAdmission(ServerContext context, Dependencies dependencies) {
    var gate = context.gate();
    var admission =
        new StoreAdmission(
            StoreAdmission.POLICY,
            new StoreAdmission.Dependencies(
                gate,
                context.env().clock(),
                dependencies.txn().transactions()::runAfter,
                GrpcServer::currentEventLoop,
                dependencies.quota(),
                context.shedLoad(),
                latency -> isDiskBehind(gate, latency)));
    GaugeWithCallback.builder()
        .name("cairn_admission_waiting_requests")
        .help("Requests that wait for admission, because the store is at its limit")
        .callback(gauge -> gauge.call(admission.waiting()))
        .register(context.metrics());
    return admission;
  }

  private static boolean isDiskBehind(StartupGate gate, Duration latency) {
    var store = gate.store();
    return store != null
        && (store.hasCompactionDebt()
            || store.health().state().latencyMillis() >= latency.toMillis());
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

  OpenExtensions extensions() {
    return extensions;
  }

  StoreAdmission admission() {
    return admission;
  }

  HealthFeedbackSource feedback() {
    return feedback;
  }

  List<Rpc.Bound<?, ?>> rpcs() {
    return rpcs;
  }
}
