package dev.cairn.server;

import dev.cairn.base.env.Loops;
import dev.cairn.base.format.FormatGate;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.net.status.RuntimeMetrics;
import dev.cairn.rpc.channel.EventLoops;
import dev.cairn.server.admission.MemoryQuota;
import dev.cairn.server.extension.OpenExtensions;
import dev.cairn.server.extension.RunningStore;
import dev.cairn.server.extension.StoreExtension;
import dev.cairn.server.extension.Teardown;
import dev.cairn.server.grpc.InFlightRequests;
import dev.cairn.server.grpc.RunningStoreCheck;
import dev.cairn.server.pd.PdClientMetrics;
import dev.cairn.server.pd.StoreAddressCache;
import dev.cairn.server.pd.StorePdClient;
import dev.cairn.store.Store;
import dev.cairn.store.lifecycle.Bootstrap;
import dev.cairn.store.region.EngineProbe;
import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Opens the components with which a store serves requests, in dependency order: its data, the
/// request paths, the gRPC port, the Raft store and the workers.
final class ServingComponents {
  private static final int DISK_READS_MAX = 16_384;

  private final ServerContext context;
  private final ClusterHandles handles;
  private final Teardown teardown;
  private final StorageComponent storage;
  private final TransactionComponent txn;
  private final OpenExtensions extensions;
  private final GrpcComponent grpc;
  private final Store store;

  // Set late in the start, while the port already takes requests.
  private volatile @Nullable BackgroundWorkers workers;

  /// Registers each component with `teardown`.
  ///
  /// @param hasFailed whether the store has had a fatal failure
  ServingComponents(
      ServerContext context,
      EventLoops eventLoops,
      ClusterHandles handles,
      FormatGate formatLevel,
      List<StoreExtension.Provider> providers,
      BooleanSupplier hasFailed,
      Teardown teardown)
      throws IOException {
    this.context = context;
    this.handles = handles;
    this.teardown = teardown;
    var cluster = handles.cluster();
    var pd = cluster.pd();
    storage = new StorageComponent(context, handles.dataDir(), hasFailed);
    teardown.push("storage", storage::close);
    var diskPool = openDiskPool();
    txn = new TransactionComponent(context, cluster, storage.engine(), diskPool, formatLevel);
    teardown.push("transactions", txn::close);

    var quota = context.newRequestQuota();
    var requests =
        new RequestComponent(
            context,
            new RequestComponent.Dependencies(handles, txn, quota, diskPool, this::safeTimestamp),
            providers,
            teardown);
    extensions = requests.extensions();
    var inFlight = new InFlightRequests();
    var addresses = new StoreAddressCache(pd);
    grpc =
        new GrpcComponent(
            context,
            eventLoops,
            new GrpcComponent.Dependencies(
                handles, storage.engine(), txn, requests, addresses, inFlight));
    teardown.push("gRPC", grpc::close);

    var placement = pdGateway();
    long storeId = handles.pdWait().until(() -> registerStore(placement));
    var peers = RaftstoreComponent.addressBook(context, pd, txn);
    var raftstore =
        new RaftstoreComponent(
            context,
            handles.clusterId(),
            storeId,
            new RaftstoreComponent.Dependencies(
                cluster, storage, txn, placement, peers, inFlight, grpc::requestCounts));
    teardown.push("raftstore", raftstore::close);
    store = raftstore.store();

    startWorkers(new BackgroundWorkers.Dependencies(store, pd, txn, formatLevel));
    extensions.start(new RunningStore(store, pd, grpc.server(), cluster.tls()));
    watchForPdRecovery(placement);
    registerMetrics(quota);
    if (context.config().storage().rawFormat() == RawFormat.V2) {
      StoreRegistration.splitAtKeyspaces(handles.pdWait());
    }
    addresses.refresh();
  }

  /// Opens the pool for reads and transaction commands that miss the block cache.
  private Loops.Pool openDiskPool() {
    int count = context.config().disk().readThreads();
    // A bug that one request meets must not stop the store just because it missed the cache.
    Consumer<Throwable> onFailure =
        thrown -> {
          if (thrown instanceof RuntimeException bug) {
            context.onRequestFailure().accept(bug);
          } else {
            context.onFatal().accept(thrown);
          }
        };
    var pool = context.env().loops().pool("disk-read", count, DISK_READS_MAX, onFailure);
    teardown.push("disk read pool", pool::close);
    return pool;
  }

  private long safeTimestamp() {
    var started = workers;
    return started == null ? 0 : started.safeTimestamp();
  }

  private StorePdClient pdGateway() {
    var metrics = new PdClientMetrics(context.metrics());
    handles.cluster().pd().setCallListener(metrics);
    return new StorePdClient(
        handles.cluster().pd(),
        metrics,
        StoreRegistration.describe(context, grpc.address(), handles.statusAddress()),
        context.env(),
        handles.pdContact(),
        handles.format(),
        grpc::requestCounts,
        extensions::addToHeartbeat,
        grpc.activity()::report);
  }

  private void startWorkers(BackgroundWorkers.Dependencies dependencies) {
    var background = new BackgroundWorkers(context, dependencies);
    teardown.push("background workers", background::close);
    workers = background;
  }

  private void watchForPdRecovery(StorePdClient placement) {
    var dependencies =
        new RecoveryComponent.Dependencies(
            handles.dataDir(),
            handles.cluster(),
            storage,
            txn,
            store,
            placement,
            handles.pdContact());
    var recovery = new RecoveryComponent(context, context.unwatchedEnv().loops(), dependencies);
    teardown.push("PD recovery", recovery::close);
  }

  private void registerMetrics(MemoryQuota quota) {
    var metrics = context.metrics();
    RuntimeMetrics.register(metrics);
    StoreMetrics.registerQuotas(metrics);
    new ThreadMetrics(store.id()).register(metrics);
    new EngineMetrics(storage.engine(), () -> store.health().dataDisk().hung()).register(metrics);
    store.metrics().register(metrics);
    StoreMetrics.register(metrics, store, storage.raftLog(), quota);
    StoreMetrics.register(metrics, context.env().disk());
    StoreMetrics.register(metrics, txn.transactions());
  }

  /// Bootstraps the store if it is new, registers it with PD and returns its id.
  private long registerStore(StorePdClient placement) throws IOException {
    long storeId = new Bootstrap(storage.engine(), storage.raftLog(), placement).run();
    handles.dataDir().claim(handles.clusterId(), storeId);
    StoreRegistration.checkNotRemoved(context.config(), handles.cluster().pd(), storeId);
    new RunningStoreCheck(handles.cluster().pd(), handles.cluster().channels())
        .check(handles.clusterId(), storeId);
    placement.putStore(storeId);
    handles.clockReporter().start(storeId);
    return storeId;
  }

  Store store() {
    return store;
  }

  TransactionComponent txn() {
    return txn;
  }

  EngineProbe probe() {
    return storage.probe();
  }

  GrpcComponent grpc() {
    return grpc;
  }

  OpenExtensions extensions() {
    return extensions;
  }

  ClusterHandles handles() {
    return handles;
  }
}
