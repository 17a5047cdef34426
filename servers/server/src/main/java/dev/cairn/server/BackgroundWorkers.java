package dev.cairn.server;

import dev.cairn.base.env.Loop;
import dev.cairn.base.env.SystemProcess;
import dev.cairn.base.format.FormatGate;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.mvcc.gc.GcRunner;
import dev.cairn.mvcc.resolved.ResolvedTsAdvancer;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.server.extension.Teardown;
import dev.cairn.server.index.ScanSpeed;
import dev.cairn.server.pd.GcSafePointSource;
import dev.cairn.server.ttl.TtlChecker;
import dev.cairn.store.Store;
import java.time.Duration;

/// Runs a store's TTL checker, resolved ts worker and, if its API version allows transactions, GC.
final class BackgroundWorkers implements AutoCloseable {
  private static final Duration SAFE_POINT_POLL_INTERVAL = Duration.ofSeconds(10);

  private final Store store;
  private final ResolvedTsAdvancer resolvedTs;
  private final Teardown teardown;

  /// What the workers use from other components.
  record Dependencies(Store store, PdClient pd, TransactionComponent txn, FormatGate formatGate) {}

  BackgroundWorkers(ServerContext context, Dependencies dependencies) {
    store = dependencies.store();
    try (var opened = new Teardown()) {
      startTtlChecker(context, dependencies, opened);
      store.health().setPdProbe(dependencies.txn().maxTsLimit()::probe);
      resolvedTs = startResolvedTs(context, dependencies, opened);
      if (context.config().storage().rawFormat() != RawFormat.V1TTL) {
        startGc(context, dependencies, opened);
      }
      teardown = opened.transfer();
    }
  }

  private static void startTtlChecker(
      ServerContext context, Dependencies dependencies, Teardown opened) {
    var store = dependencies.store();
    var storage = context.config().storage();
    var loop = openLoop(context, store, "expiry");
    var checker =
        new TtlChecker(
            new TtlChecker.Dependencies(
                store::leaderRegions,
                store,
                context.clusterClock(),
                () -> dependencies.txn().maxTsLimit().refresh().thenApply(context::capAtOwnClock),
                loop),
            storage.rawFormat(),
            storage.ttlCheckPollInterval());
    opened.push("TTL checker", checker::close);
    checker.start();
    StoreMetrics.register(context.metrics(), checker);
  }

  private static ResolvedTsAdvancer startResolvedTs(
      ServerContext context, Dependencies dependencies, Teardown opened) {
    var store = dependencies.store();
    var txn = dependencies.txn();
    var loop = openLoop(context, store, "resolved");
    var worker =
        new ResolvedTsAdvancer(
            new ResolvedTsAdvancer.Dependencies(
                store::leaderRegions,
                store::replicaSafeTs,
                txn.locks(),
                txn.transactions().pessimisticLocks(),
                txn.maxTsLimit()::refresh,
                store::publishResolvedTs,
                timestamp -> {
                  var _ = dependencies.pd().reportResolved(store.id(), timestamp);
                },
                context.env().clock(),
                loop));
    opened.push("resolved ts worker", worker::close);
    worker.start();
    return worker;
  }

  /// Starts GC and the indexing of existing write records.
  private static void startGc(ServerContext context, Dependencies dependencies, Teardown opened) {
    var store = dependencies.store();
    var loop = openLoop(context, store, "gc");
    var speed =
        new ScanSpeed(
            context.env().clock(),
            Runtime.getRuntime().availableProcessors(),
            SystemProcess::cpuNanos);
    var worker =
        new GcRunner(
            new GcRunner.Dependencies(
                store::leaderRegions,
                store,
                dependencies.txn().garbage(),
                SAFE_POINT_POLL_INTERVAL,
                () -> new GcSafePointSource(dependencies.pd()).advance(store),
                loop,
                dependencies.formatGate()),
            speed::batchesPerPause);
    opened.push("GC worker", worker::close);
    worker.start();
    var indexLoop = context.unwatchedEnv().loops().open("write-index", context.onFatal());
    opened.push("write index loop", indexLoop::close);
    dependencies.txn().writeIndexes().start(indexLoop, speed::batchesPerPause, worker::scanned);
    StoreMetrics.register(context.metrics(), worker);
  }

  private static Loop openLoop(ServerContext context, Store store, String job) {
    return context.env().loops().open("store-" + store.id() + "-" + job, context.onFatal());
  }

  /// The timestamp up to which every Region on this store can serve stale reads; 0 if none.
  long safeTimestamp() {
    return store.minSafeTs(resolvedTs.resolvedTs());
  }

  @Override
  public void close() {
    teardown.close();
  }
}
