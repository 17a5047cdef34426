package dev.cairn.server;

import dev.cairn.engine.replicated.GcSafePoints;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.multiraft.transport.AddressBook;
import dev.cairn.multiraft.transport.ByteRateLimiter;
import dev.cairn.multiraft.transport.grpc.GrpcTransport;
import dev.cairn.multiraft.transport.grpc.LinkConfig;
import dev.cairn.multiraft.transport.grpc.RaftReceiver;
import dev.cairn.multiraft.transport.grpc.Recipient;
import dev.cairn.multiraft.transport.grpc.SnapshotLimits;
import dev.cairn.mvcc.replica.ReplicaReadLockChecker;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.server.admission.SnapshotRate;
import dev.cairn.server.config.LiveSettings;
import dev.cairn.server.corruption.CorruptFileRepair;
import dev.cairn.server.extension.Teardown;
import dev.cairn.server.grpc.InFlightRequests;
import dev.cairn.server.pd.GcSafePointSource;
import dev.cairn.server.pd.PdAddressBook;
import dev.cairn.server.pd.RequestCounts;
import dev.cairn.store.Store;
import dev.cairn.store.StoreConfig;
import dev.cairn.store.pd.PdGateway;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Supplier;

/// Owns the Raft store and the transport that connects it to other stores.
final class RaftstoreComponent implements AutoCloseable {
  /// After this long without a timestamp, connections to other stores no longer wait for PD.
  private static final Duration PD_SILENCE = Duration.ofSeconds(3);

  private final Store store;
  private final Teardown teardown;

  /// What the Raft store uses from other components.
  ///
  /// @param inFlight the requests to abort when a disk hangs
  record Dependencies(
      ClusterConnections cluster,
      StorageComponent storage,
      TransactionComponent txn,
      PdGateway placement,
      AddressBook addresses,
      InFlightRequests inFlight,
      Supplier<RequestCounts> requests) {}

  /// Starts the store and lets requests through to it.
  RaftstoreComponent(ServerContext context, long clusterId, long storeId, Dependencies dependencies)
      throws IOException {
    var env = context.env();
    var settings = context.settings();
    var pd = dependencies.cluster().pd();
    var storage = dependencies.storage();
    try (var opened = new Teardown()) {
      var rate =
          new SnapshotRate(
              () -> settings.get().server().snapIoMaxBytesPerSec().bytes(),
              Runtime.getRuntime().availableProcessors());
      var snapshots =
          new SnapshotLimits(
              new ByteRateLimiter(rate::bytesPerSecond),
              context.config().server().concurrentRecvSnapLimit());
      var transport =
          new GrpcTransport(
              () -> clusterId,
              dependencies.addresses(),
              dependencies.cluster().channels(),
              snapshots.rateLimiter(),
              env,
              links(settings));
      opened.push("Raft transport", transport::close);
      store =
          new Store(
              new Store.Dependencies(
                  storeId,
                  env,
                  storage.engine(),
                  storage.raftLog(),
                  transport,
                  dependencies.placement(),
                  context.onFatal()),
              StoreConfig.of(settings.tables(), context.memory().backlog()));
      opened.push("store", store::close);
      store.setReadGuard(new ReplicaReadLockChecker(dependencies.txn().locks()));
      transport.attach(store.inbound());
      var receiveDir = context.config().storage().dataDir().resolve("snap").resolve("receive");
      var receiver =
          new RaftReceiver(
              new Recipient(() -> clusterId, storeId),
              store.inbound(),
              snapshots,
              env,
              receiveDir,
              context.onFatal());
      opened.push("Raft receiver", receiver::close);
      // GC at format level 1 stored no safe point. If this fetch fails, the GC worker retries.
      var _ = new GcSafePointSource(pd).advance(store).exceptionally(_ -> GcSafePoints.NONE).join();
      abortRequestsOnDiskHang(store, dependencies.inFlight());
      StoreMetrics.register(context.metrics(), store.health(), store.semiSync());
      StoreMetrics.register(context.metrics(), transport);
      store.corruption().setFileRanges(CorruptFileRepair.damagedRanges(storage.dataFiles()));
      store.health().setWarmCondition(context.isWarm());
      store.start();
      var rateLoop = env.loops().open("snapshot-rate", context.onFatal());
      opened.push("snapshot rate", rateLoop::close);
      rate.start(rateLoop, dependencies.requests(), store.metrics()::appendCounts);
      startRepair(context, storage, store, opened);
      startBlobFiles(context, dependencies, opened);
      context.gate().open(store, receiver);
      store.setPreAdminHook(dependencies.txn().transactions()::persistLocksBefore);
      teardown = opened.transfer();
    }
  }

  private static LinkConfig links(LiveSettings settings) {
    var config = settings.get();
    return new LinkConfig(
        store -> settings.get().replication().bandwidthTo(store),
        config.replication().retryInterval(),
        config.replication().maxRetryInterval(),
        !config.server().grpcCompressionType().equals("none"));
  }

  /// Finds the cluster's other stores.
  static AddressBook addressBook(ServerContext context, PdClient pd, TransactionComponent txn) {
    return new PdAddressBook(
        pd, context.env().clock(), () -> txn.maxTsLimit().isOlderThan(PD_SILENCE));
  }

  private static void startBlobFiles(
      ServerContext context, Dependencies dependencies, Teardown opened) {
    var updater =
        new BlobFileUpdater(
            dependencies.storage().engine(),
            context.config().rocksdb().minBlobSize().bytes(),
            dependencies.placement()::formatLevel,
            context.unwatchedEnv().loops().open("blob-files", context.onFatal()));
    opened.push("blob file updater", updater::close);
  }

  private static void startRepair(
      ServerContext context, StorageComponent storage, Store store, Teardown opened) {
    var repair =
        new CorruptFileRepair(
            storage.dataFiles(),
            store,
            context.settings().tables(),
            context.unwatchedEnv(),
            context.onFatal());
    opened.push("corrupt file repair", repair::close);
    repair.register(context.metrics());
  }

  private static void abortRequestsOnDiskHang(Store store, InFlightRequests inFlight) {
    store
        .health()
        .onSample(disk -> {
          if (disk.hung()) {
            inFlight.abort(region -> store.redirect(region) instanceof RegionError.NotLeader);
          }
        });
  }

  Store store() {
    return store;
  }

  @Override
  public void close() {
    teardown.close();
  }
}
