package dev.cairn.server;

import dev.cairn.backup.log.RangeDeletionGuard;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loops;
import dev.cairn.base.env.SystemMemory;
import dev.cairn.base.env.WatchedLoops;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.format.ActiveFormatLevel;
import dev.cairn.base.format.FormatGate;
import dev.cairn.base.format.TikvVersion;
import dev.cairn.engine.CorruptDataException;
import dev.cairn.engine.replicated.GcSafePoints;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.rocks.RocksLibrary;
import dev.cairn.mvcc.history.BreakRecorder;
import dev.cairn.mvcc.history.BreakRecordingKv;
import dev.cairn.mvcc.record.PairClassifier;
import dev.cairn.net.access.AccessControl;
import dev.cairn.net.access.OwnCertificate;
import dev.cairn.net.channel.Deadline;
import dev.cairn.net.channel.EventLoops;
import dev.cairn.net.channel.HostPort;
import dev.cairn.net.debug.DiagnosticsService;
import dev.cairn.net.placement.BreakClient;
import dev.cairn.net.placement.ClusterTimeClient;
import dev.cairn.net.placement.PdClient;
import dev.cairn.net.status.RuntimeMetrics;
import dev.cairn.server.admission.MemoryQuota;
import dev.cairn.server.config.ComponentConfigs;
import dev.cairn.server.config.LiveSettings;
import dev.cairn.server.config.StoreServerConfig;
import dev.cairn.server.corruption.ReopenRequiredException;
import dev.cairn.server.grpc.ExtraServices;
import dev.cairn.server.grpc.ForwardingProxy;
import dev.cairn.server.grpc.InFlightRequests;
import dev.cairn.server.grpc.LogBackupService;
import dev.cairn.server.grpc.RestoreService;
import dev.cairn.server.grpc.RunningStoreCheck;
import dev.cairn.server.grpc.StartupGate;
import dev.cairn.server.memory.MemoryPlan;
import dev.cairn.server.pd.ClockReporter;
import dev.cairn.server.pd.ClusterClock;
import dev.cairn.server.pd.PdHeartbeatStatus;
import dev.cairn.server.pd.StoreAddressCache;
import dev.cairn.server.pd.StoreFormat;
import dev.cairn.server.pd.StorePdClient;
import dev.cairn.server.ready.StoreChecks;
import dev.cairn.store.Store;
import dev.cairn.store.lifecycle.Bootstrap;
import dev.cairn.store.region.EngineProbe;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts and stops one store, and decides which failures are fatal to it.
///
/// [#start] opens the components in dependency order. [#close] and a failed start close them in
/// reverse order. A failure that the store cannot survive completes [#fatal]; the caller must then
/// close the store and exit.
public final class StoreServer implements AutoCloseable {
  /// The TiKV version reported to PD. Clients choose their features by it.
  public static final String REPORTED_VERSION = TikvVersion.REPORTED;

  private static final Logger log = LoggerFactory.getLogger(StoreServer.class);
  private static final int DISK_READS_MAX = 16_384;
  private static final Duration CALLS_GRACE = Duration.ofMillis(200);

  private final Env unwatched;
  private final WatchedLoops threads;
  private final ServerContext context;
  private final CompletableFuture<Throwable> fatal = new CompletableFuture<>();
  private final Teardown teardown = new Teardown();
  private final ActiveFormatLevel formatLevel = new ActiveFormatLevel();
  private final AtomicBoolean closed = new AtomicBoolean();

  // Set during the start, while threads of the components opened earlier already read them.
  private volatile @Nullable StatusComponent status;
  private volatile @Nullable BackgroundWorkers workers;
  private volatile @Nullable Running running;

  private record Running(
      Store store,
      EngineProbe probe,
      GrpcComponent grpc,
      LogBackupComponent logBackup,
      HostPort statusAddress) {}

  /// What the first phase of the start opens and finds out.
  private record ClusterHandles(
      DataDir dataDir,
      StoreFormat format,
      ClusterConnections cluster,
      @Nullable AccessControl access,
      long clusterId,
      PdWait pdWait,
      PdHeartbeatStatus pdContact,
      ClockReporter clockReporter,
      HostPort statusAddress) {}

  private StoreServer(Env unwatched, MemoryPlan memory, LiveSettings settings) {
    this.unwatched = unwatched;
    this.threads = new WatchedLoops(unwatched.loops(), unwatched.clock());
    this.context =
        new ServerContext(
            new Env(unwatched.clock(), unwatched.random(), unwatched.disk(), threads),
            unwatched,
            new ClusterClock(unwatched.clock()),
            settings.get(),
            settings,
            memory,
            new PrometheusRegistry(),
            new StartupGate(),
            this::fail,
            this::onRequestFailure);
  }

  /// Starts a store with its own event loops and returns once it serves. Waits for PD until the
  /// thread is interrupted. Throws [CairnException] if it cannot start.
  public static StoreServer start(Env env, StoreServerConfig config) {
    var memory = plan(config);
    var settings = LiveSettings.open(env.disk(), config, memory);
    var server = new StoreServer(env, memory, settings);
    var loops = EventLoops.open("grpc", settings.get().server().grpcConcurrency());
    server.teardown.push("event loops", loops::close);
    return server.open(loops, null, /* waitsForPd= */ true);
  }

  /// Starts a store that shares its process. The caller keeps ownership of `eventLoops`, and
  /// `memory` is this store's share. Waits for PD only for `pd.call-timeout`, since the caller may
  /// be the one to start it.
  public static StoreServer start(
      Env env, EventLoops eventLoops, MemoryPlan memory, StoreServerConfig config) {
    return start(env, eventLoops, memory, config, null);
  }

  /// Starts a store that shares its process and, unless `proxy` is null, connects to PD and other
  /// stores through that HTTP CONNECT proxy.
  public static StoreServer start(
      Env env,
      EventLoops eventLoops,
      MemoryPlan memory,
      StoreServerConfig config,
      @Nullable InetSocketAddress proxy) {
    return new StoreServer(env, memory, LiveSettings.open(env.disk(), config, memory))
        .open(eventLoops, proxy, /* waitsForPd= */ false);
  }

  /// The hosts that the store's certificate must list.
  public static List<String> advertisedHosts(StoreServerConfig config) {
    var server = config.server();
    var address =
        server.advertiseAddr().isEmpty()
            ? HostPort.parse(server.addr(), "--addr")
            : HostPort.parse(server.advertiseAddr(), "--advertise-addr");
    return address.isWildcard() ? List.of() : List.of(address.host());
  }

  /// Returns the memory plan of a store that has the process to itself.
  public static MemoryPlan plan(StoreServerConfig config) {
    return MemoryPlan.of(config.memoryUsageLimit(), SystemMemory.read());
  }

  private StoreServer open(
      EventLoops eventLoops, @Nullable InetSocketAddress proxy, boolean waitsForPd) {
    boolean opened = false;
    try {
      watchEventLoops(eventLoops);
      startServing(eventLoops, findCluster(eventLoops, proxy, waitsForPd));
      opened = true;
      return this;
    } catch (IOException failed) {
      throw new CairnException(
          ErrorCode.DISK_FAILED,
          "data directory " + context.config().storage().dataDir() + ": " + failed.getMessage(),
          failed);
    } finally {
      if (!opened) {
        teardown.close();
      }
    }
  }

  /// Lets the readiness checks detect a blocked event loop.
  private void watchEventLoops(EventLoops eventLoops) {
    int number = 0;
    for (var loop : eventLoops.allLoops(this::fail)) {
      teardown.push("event loop watch", threads.watch("grpc-" + number++, loop)::close);
    }
  }

  /// Locks the data directory, opens the status port and waits for PD.
  private ClusterHandles findCluster(
      EventLoops eventLoops, @Nullable InetSocketAddress proxy, boolean waitsForPd)
      throws IOException {
    var env = context.env();
    var config = context.config();
    // Loading the native library takes about as long as reaching PD, so the two overlap.
    env.loops().spawn("load-engine", RocksLibrary::preload);
    var dataDir = new DataDir(env.disk(), config.storage().dataDir());
    teardown.push("data directory", dataDir::close);
    var format = new StoreFormat(dataDir, formatLevel, env.loops(), this::fail);
    teardown.push("format marker", format::close);
    var cluster = new ClusterConnections(context, eventLoops, proxy, dataDir.owner().cluster());
    teardown.push("cluster connections", cluster::close);
    var certificate = new OwnCertificate(cluster.tls(), advertisedHosts(config));
    certificate.require();
    var access = openAccessControl(cluster);

    // The status port opens early, so that it can report what the start is waiting for.
    var pdContact = new PdHeartbeatStatus(env.clock(), this::recheckReadiness);
    var checked =
        new StoreChecks.Dependencies(
            () -> running == null ? null : running().store,
            this::stopReason,
            () -> running().probe,
            cluster.pd(),
            pdContact,
            threads,
            env.clock(),
            REPORTED_VERSION,
            format,
            certificate);
    var statusPort =
        new StatusComponent(
            context, unwatched, checked, cluster.tls(), access, this::livenessProblems);
    teardown.push("status", statusPort::close);
    status = statusPort;

    log.atInfo().addKeyValue("pd", config.pd().endpoints()).log("store is connecting to PD");
    var pdWait = new PdWait(cluster.pd(), waitsForPd);
    long clusterId =
        pdWait.until(() -> {
          RecoveryComponent.awaitPd(context, dataDir, cluster);
          return PdClient.await(cluster.pd().clusterId());
        });
    dataDir.checkCluster(clusterId);
    var clockReporter = learnClusterTime(pdWait, dataDir.owner().store());
    return new ClusterHandles(
        dataDir,
        format,
        cluster,
        access,
        clusterId,
        pdWait,
        pdContact,
        clockReporter,
        statusPort.address());
  }

  private ClockReporter learnClusterTime(PdWait pdWait, long storeId) throws IOException {
    var loop = context.env().loops().open("clock", this::fail);
    teardown.push("clock reporter", loop::close);
    var reporter =
        new ClockReporter(context.clusterClock(), new ClusterTimeClient(pdWait.pd()), loop);
    return pdWait.until(
        () -> PdClient.await(reporter.synchronize(storeId).thenApply(_ -> reporter)));
  }

  private @Nullable AccessControl openAccessControl(ClusterConnections cluster) {
    var security = context.config().security();
    var access =
        AccessControl.open(
            cluster.tls(),
            security.rolesPath(),
            security.auditLogPath(),
            context.env(),
            this::fail);
    if (access != null) {
      teardown.push("access control", access::close);
    }
    return access;
  }

  /// Opens the data and the gRPC port, registers with PD, and starts the Raft store and workers.
  private void startServing(EventLoops eventLoops, ClusterHandles handles) throws IOException {
    var cluster = handles.cluster;
    var pd = cluster.pd();
    var storage = new StorageComponent(context, handles.dataDir, fatal::isDone);
    teardown.push("storage", storage::close);
    var diskPool = openDiskPool();
    var txn = new TransactionComponent(context, cluster, storage.engine(), diskPool, formatLevel);
    teardown.push("transactions", txn::close);

    var quota =
        ComponentConfigs.requestQuota(context.config(), context.memory(), context.env().clock());
    var inFlight = new InFlightRequests();
    var addresses = new StoreAddressCache(pd);
    var relay = new ForwardingProxy(cluster.channels(), addresses::contains, quota);
    var logBackupService = new LogBackupService();
    var feeds = new ChangeFeedComponent(context, handles.access);
    var deletionGuard = new RangeDeletionGuard(recordingBreaks(pd));
    var grpc =
        new GrpcComponent(
            context,
            eventLoops,
            cluster.tls(),
            handles.access,
            new GrpcComponent.Dependencies(
                handles.clusterId,
                relay,
                txn,
                quota,
                diskPool,
                inFlight,
                this::safeTimestamp,
                deletionGuard,
                storage.engine(),
                extraServices(pd, deletionGuard, quota, diskPool)
                    .with(logBackupService)
                    .with(feeds.service())));
    teardown.push("gRPC", grpc::close);

    var placement = pdGateway(handles, grpc, feeds);
    long storeId = handles.pdWait.until(() -> registerStore(handles, storage, placement));
    var raftstore =
        new RaftstoreComponent(
            context,
            handles.clusterId,
            storeId,
            new RaftstoreComponent.Dependencies(cluster, storage, txn, placement, inFlight));
    teardown.push("raftstore", raftstore::close);
    var store = raftstore.store();
    startWorkers(
        new BackgroundWorkers.Dependencies(
            store, storage.engine(), pd, txn, formatLevel, grpc.tenants()));
    grpc.functions().start(storeId, pd);
    feeds.start(store, handles.clusterId, txn, grpc, pd);
    teardown.push("change feeds", feeds::close);
    var logBackup =
        new LogBackupComponent(context, store, txn, pd, logBackupService, deletionGuard);
    teardown.push("log backup", logBackup::close);

    watchForPdRecovery(handles, storage, txn, store, placement);
    registerMetrics(store, storage, txn, quota);
    if (context.config().storage().rawFormat() == RawFormat.V2) {
      StoreRegistration.splitAtKeyspaces(handles.pdWait);
    }
    addresses.refresh();
    markRunning(
        new Running(store, storage.probe(), grpc, logBackup, handles.statusAddress),
        handles.clusterId);
  }

  /// The store as it is for requests that write outside transactions.
  private BreakRecordingKv recordingBreaks(PdClient pd) {
    var loop = context.env().loops().open("breaks", this::fail);
    teardown.push("break recorder", loop::close);
    return new BreakRecordingKv(
        context.gate(),
        new BreakRecorder(new BreakClient(pd), loop, context.env().random()),
        new PairClassifier(context.config().storage().rawFormat()));
  }

  private StorePdClient pdGateway(
      ClusterHandles handles, GrpcComponent grpc, ChangeFeedComponent feeds) {
    var self = StoreRegistration.describe(context, grpc.address(), handles.statusAddress);
    return new StorePdClient(
        handles.cluster.pd(),
        self,
        context.env(),
        handles.pdContact,
        handles.format,
        grpc::requestCounts,
        feeds::totals,
        grpc.activity()::report);
  }

  private void startWorkers(BackgroundWorkers.Dependencies dependencies) {
    var background = new BackgroundWorkers(context, dependencies);
    teardown.push("background workers", background::close);
    workers = background;
  }

  private ExtraServices extraServices(
      PdClient pd, RangeDeletionGuard kv, MemoryQuota quota, Loops.Pool diskPool) {
    var config = context.config();
    var rules = ComponentConfigs.rawRules(config, context.memory(), context.clusterClock());
    return ExtraServices.NONE
        .with(
            new RestoreService(
                kv, quota, diskPool, rules, () -> syncSafePoints(pd), context.onRequestFailure()))
        .with(new DiagnosticsService(context.env().loops(), config.storage().dataDir()));
  }

  private CompletableFuture<GcSafePoints> syncSafePoints(PdClient pd) {
    var store = context.gate().store();
    return store == null
        ? CompletableFuture.failedFuture(new IllegalStateException("the store is starting"))
        : RaftstoreComponent.fetchSafePoints(pd, store);
  }

  private void watchForPdRecovery(
      ClusterHandles handles,
      StorageComponent storage,
      TransactionComponent txn,
      Store store,
      StorePdClient placement) {
    var dependencies =
        new RecoveryComponent.Dependencies(
            handles.dataDir, handles.cluster, storage, txn, store, placement, handles.pdContact);
    teardown.push(
        "PD recovery", new RecoveryComponent(context, unwatched.loops(), dependencies)::close);
  }

  private void registerMetrics(
      Store store, StorageComponent storage, TransactionComponent txn, MemoryQuota quota) {
    var metrics = context.metrics();
    RuntimeMetrics.register(metrics);
    StoreMetrics.registerCores(metrics);
    store.metrics().register(metrics);
    StoreMetrics.register(metrics, store, storage.engine(), storage.raftLog(), quota);
    StoreMetrics.register(metrics, context.env().disk());
    StoreMetrics.register(metrics, txn.transactions());
  }

  /// Bootstraps the store if it is new, registers it with PD and returns its id.
  private long registerStore(
      ClusterHandles handles, StorageComponent storage, StorePdClient placement)
      throws IOException {
    long storeId = new Bootstrap(storage.engine(), storage.raftLog(), placement).run();
    handles.dataDir.claim(handles.clusterId, storeId);
    StoreRegistration.checkNotRemoved(context.config(), handles.cluster.pd(), storeId);
    new RunningStoreCheck(handles.cluster.pd(), handles.cluster.channels())
        .check(handles.clusterId, storeId);
    placement.putStore(storeId);
    handles.clockReporter.start(storeId);
    return storeId;
  }

  private void markRunning(Running started, long clusterId) {
    running = started;
    started.grpc.setServing(true);
    recheckReadiness();
    log.atInfo()
        .addKeyValue("store", started.store.id())
        .addKeyValue("address", started.grpc.address())
        .addKeyValue("status", started.statusAddress)
        .addKeyValue("cluster", Long.toUnsignedString(clusterId))
        .addKeyValue("memory", context.memory())
        .log("store is serving");
  }

  /// Opens the pool for reads and transaction commands that miss the block cache.
  private Loops.Pool openDiskPool() {
    int count = context.config().disk().readThreads();
    // A bug that one request meets must not stop the store just because it missed the cache.
    Consumer<Throwable> onFailure =
        thrown -> {
          if (thrown instanceof RuntimeException bug) {
            onRequestFailure(bug);
          } else {
            fail(thrown);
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

  private void recheckReadiness() {
    var started = status;
    if (started != null) {
      started.recheckReadiness();
    }
  }

  private List<String> livenessProblems() {
    return fatal.isDone() ? List.of(stopReason()) : List.of();
  }

  /// Why the store no longer serves; empty while it does.
  private String stopReason() {
    if (fatal.isDone()) {
      return "the store has stopped: " + fatal.join();
    }
    return closed.get() ? "the store is stopping" : "";
  }

  /// Handles an exception from a request. A failed disk or corrupt file stops the store. A bug does
  /// not, nor a corrupt data file that only failed a read, since that is repaired.
  private void onRequestFailure(RuntimeException thrown) {
    boolean broken =
        thrown instanceof CairnException known
            && switch (known.code()) {
              case FILE_CORRUPT, DISK_FULL, DISK_FAILED -> true;
              default -> false;
            };
    if (thrown instanceof CorruptDataException) {
      log.atWarn().addKeyValue("cause", thrown.getMessage()).log("request failed");
    } else if (broken) {
      fail(thrown);
    } else {
      log.atError()
          .setCause(thrown)
          .log("A request failed because of a bug; the store keeps running. Please report this");
    }
  }

  private void fail(Throwable cause) {
    var started = running;
    if (fatal.complete(cause) && started != null) {
      started.grpc.setServing(false);
      recheckReadiness();
    }
  }

  private Running running() {
    var started = running;
    if (started == null) {
      throw new IllegalStateException("the store has not started");
    }
    return started;
  }

  /// The store's id in its cluster.
  public long storeId() {
    return running().store.id();
  }

  /// Whether this store considers itself the leader of the Region.
  public boolean leads(long region) {
    return running().store.leaderRegions().stream().anyMatch(view -> view.region().id() == region);
  }

  /// The bound gRPC address, used by clients and other stores.
  public HostPort address() {
    return running().grpc.address();
  }

  /// The registered routes: full gRPC method names, and the status port's HTTP methods and paths.
  public List<String> routes() {
    var statusPort = status;
    Stream<String> statusRoutes = statusPort == null ? Stream.empty() : statusPort.routes();
    return Stream.concat(running().grpc.methods().stream(), statusRoutes).toList();
  }

  /// The format level that this store may use now.
  public FormatGate formatGate() {
    return formatLevel;
  }

  /// The configuration in use, which can be changed online.
  public LiveSettings settings() {
    return context.settings();
  }

  /// The bound address of the HTTP status port.
  public HostPort statusAddress() {
    return running().statusAddress;
  }

  /// Completes, never exceptionally, with the first fatal failure, which is already logged. The
  /// caller must then close the store and exit with an error.
  public CompletableFuture<Throwable> fatal() {
    return fatal;
  }

  /// Stops as after a fatal failure, without transferring leaders or flushing. Completes [#fatal].
  public void abort() {
    fatal.complete(new CancellationException("the store was aborted"));
    close();
  }

  /// Stops gracefully: reports NOT_SERVING, transfers leaders away, lets calls in flight finish and
  /// flushes. After a fatal failure it skips the transfers and the flush. Idempotent.
  @Override
  public void close() {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    var started = running();
    started.grpc.setServing(false);
    recheckReadiness();
    if (!fatal.isDone() || fatal.join() instanceof ReopenRequiredException) {
      // Only a leader can advance checkpoints. The second flush takes what was applied meanwhile.
      var flushTimeout = context.settings().get().logBackup().forceFlushTimeout();
      var deadline = Deadline.in(flushTimeout, context.env().clock());
      boolean flushed = started.logBackup.flushBeforeShutdown(deadline);
      var timeout = context.settings().get().server().shutdownWait();
      int left = ShutdownLeaderTransfer.run(started.store, context.env(), timeout);
      if (flushed) {
        started.logBackup.flushBeforeShutdown(deadline);
      }
      log.atInfo()
          .addKeyValue("store", started.store.id())
          .addKeyValue("leaders_left", left)
          .log("store is stopping");
    }
    started.logBackup.endSubscriptions();
    started.grpc.closePort(CALLS_GRACE);
    teardown.close();
  }
}
