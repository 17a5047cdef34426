package dev.cairn.server;

import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemMemory;
import dev.cairn.base.env.WatchedLoops;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.format.ActiveFormatLevel;
import dev.cairn.base.format.FormatGate;
import dev.cairn.base.format.TikvVersion;
import dev.cairn.engine.CorruptDataException;
import dev.cairn.engine.encryption.DataEncryption;
import dev.cairn.engine.rocks.RocksLibrary;
import dev.cairn.net.access.AccessControl;
import dev.cairn.net.access.OwnCertificate;
import dev.cairn.net.warmup.WarmUp;
import dev.cairn.rpc.channel.EventLoops;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.rpc.placement.ClusterTimeClient;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.server.admission.ShedLoad;
import dev.cairn.server.config.LiveSettings;
import dev.cairn.server.config.StoreServerConfig;
import dev.cairn.server.corruption.ReopenRequiredException;
import dev.cairn.server.extension.StoreExtension;
import dev.cairn.server.extension.Teardown;
import dev.cairn.server.grpc.StartupGate;
import dev.cairn.server.memory.MemoryPlan;
import dev.cairn.server.pd.ClockReporter;
import dev.cairn.server.pd.ClusterClock;
import dev.cairn.server.pd.PdHeartbeatStatus;
import dev.cairn.server.pd.StoreFormat;
import dev.cairn.server.ready.StoreChecks;
import dev.cairn.store.Store;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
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

  private static final Duration CALLS_GRACE = Duration.ofMillis(200);

  private final DataEncryption encryption;
  private final Env unwatched;
  private final WatchedLoops threads;
  private final WarmUp warmUp;
  private final ServerContext context;
  private final CompletableFuture<Throwable> fatal = new CompletableFuture<>();
  private final Teardown teardown = new Teardown();
  private final ActiveFormatLevel formatLevel = new ActiveFormatLevel();
  private final AtomicBoolean closed = new AtomicBoolean();

  // Set during the start, while threads of the components opened earlier already read them.
  private volatile @Nullable StatusComponent status;

  private volatile @Nullable ServingComponents running;

  private StoreServer(Env env, MemoryPlan memory, LiveSettings settings, WarmUp warmUp) {
    var config = settings.get();
    this.encryption =
        DataEncryption.load(env, config.encryptedPaths(), config.security().encryption());
    this.unwatched = new Env(env.clock(), env.random(), encryption.disk(), env.loops());
    this.threads = new WatchedLoops(unwatched.loops(), unwatched.clock());
    this.warmUp = warmUp;
    this.context =
        new ServerContext(
            new Env(unwatched.clock(), unwatched.random(), unwatched.disk(), threads),
            unwatched,
            new ClusterClock(unwatched.clock()),
            settings.get(),
            settings,
            memory,
            new PrometheusRegistry(),
            new ShedLoad(),
            new StartupGate(),
            this::fail,
            this::onRequestFailure,
            warmUp::isFinished);
  }

  /// Starts a store with its own event loops and returns once it serves. Waits for PD until the
  /// thread is interrupted. Throws [CairnException] if it cannot start.
  public static StoreServer start(Env env, StoreServerConfig config) {
    return start(env, config, WarmUp.ofProcess(env));
  }

  /// The same with the given warm-up.
  static StoreServer start(Env env, StoreServerConfig config, WarmUp warmUp) {
    var memory = plan(config);
    var settings = LiveSettings.open(env.disk(), config, memory);
    var server = new StoreServer(env, memory, settings, warmUp);
    var loops = EventLoops.open("grpc", settings.get().server().grpcConcurrency());
    server.teardown.push("event loops", loops::close);
    return server.open(loops, null, /* waitsForPd= */ true, StoreExtensions.all());
  }

  /// Starts a store that shares its process. The caller keeps ownership of `eventLoops`, and
  /// `memory` is this store's share. Waits for PD only for `pd.call-timeout`, since the caller may
  /// be the one to start it. Unless `proxy` is null, connects to PD and other stores through that
  /// HTTP CONNECT proxy.
  public static StoreServer start(
      Env env,
      EventLoops eventLoops,
      MemoryPlan memory,
      StoreServerConfig config,
      @Nullable InetSocketAddress proxy) {
    return start(env, eventLoops, memory, config, proxy, StoreExtensions.all());
  }

  /// The same with other extensions.
  static StoreServer start(
      Env env,
      EventLoops eventLoops,
      MemoryPlan memory,
      StoreServerConfig config,
      @Nullable InetSocketAddress proxy,
      List<StoreExtension.Provider> extensions) {
    var settings = LiveSettings.open(env.disk(), config, memory);
    return new StoreServer(env, memory, settings, new WarmUp(env, Duration.ZERO))
        .open(eventLoops, proxy, /* waitsForPd= */ false, extensions);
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
      EventLoops eventLoops,
      @Nullable InetSocketAddress proxy,
      boolean waitsForPd,
      List<StoreExtension.Provider> extensions) {
    boolean opened = false;
    try {
      watchEventLoops(eventLoops);
      var handles = findCluster(eventLoops, proxy, waitsForPd);
      markRunning(
          new ServingComponents(
              context, eventLoops, handles, formatLevel, extensions, fatal::isDone, teardown));
      teardown.push("warm-up", warmUp::close);
      warmUp.start(new StoreWarmUp(warmUp, context, running()), this::recheckReadiness);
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

  /// Locks the data directory, opens the status port, starts encryption and waits for PD.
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
            () -> running == null ? null : running().store(),
            this::stopReason,
            () -> running().probe(),
            cluster.pd(),
            pdContact,
            threads,
            env.clock(),
            REPORTED_VERSION,
            format,
            certificate,
            warmUp);
    var statusPort =
        new StatusComponent(
            context, unwatched, checked, cluster, access, encryption, this::livenessProblems);
    teardown.push("status", statusPort::close);
    status = statusPort;
    teardown.push("encryption", encryption::close);
    encryption.start(dataDir, this::fail);

    log.atInfo().addKeyValue("pd", config.pd().endpoints()).log("store is connecting to PD");
    var pdWait = new PdWait(cluster.pd(), waitsForPd);
    long clusterId =
        pdWait.until(() -> {
          RecoveryComponent.awaitPd(context, dataDir, cluster);
          return PdClient.await(cluster.pd().clusterId());
        });
    dataDir.checkCluster(clusterId);
    cluster.followRevocations(context, pdWait);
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

  private void markRunning(ServingComponents started) {
    running = started;
    started.grpc().setServing(true);
    recheckReadiness();
    log.atInfo()
        .addKeyValue("store", started.store().id())
        .addKeyValue("address", started.grpc().address())
        .addKeyValue("status", started.handles().statusAddress())
        .addKeyValue("cluster", Long.toUnsignedString(started.handles().clusterId()))
        .addKeyValue("memory", context.memory())
        .log("store is serving");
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
      started.grpc().setServing(false);
      recheckReadiness();
    }
  }

  private ServingComponents running() {
    var started = running;
    if (started == null) {
      throw new IllegalStateException("the store has not started");
    }
    return started;
  }

  /// The store's id in its cluster.
  public long storeId() {
    return running().store().id();
  }

  /// Whether this store considers itself the leader of the Region.
  public boolean leads(long region) {
    return running().store().leaderRegion(region).isPresent();
  }

  /// The bound gRPC address, used by clients and other stores.
  public HostPort address() {
    return running().grpc().address();
  }

  /// The registered routes: full gRPC method names, and the status port's HTTP methods and paths.
  public List<String> routes() {
    var statusPort = status;
    Stream<String> statusRoutes = statusPort == null ? Stream.empty() : statusPort.routes();
    return Stream.concat(running().grpc().methods().stream(), statusRoutes).toList();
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
    return running().handles().statusAddress();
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
    started.grpc().setServing(false);
    recheckReadiness();
    if (!fatal.isDone() || fatal.join() instanceof ReopenRequiredException) {
      started.extensions().aroundLeaderTransfer(() -> transferLeaders(started.store()));
      started.grpc().drain();
    }
    started.extensions().endStreams();
    started.grpc().closePort(CALLS_GRACE);
    teardown.close();
  }

  private void transferLeaders(Store store) {
    var timeout = context.settings().get().server().shutdownWait();
    int left = ShutdownLeaderTransfer.run(store, context.env(), timeout);
    log.atInfo()
        .addKeyValue("store", store.id())
        .addKeyValue("leaders_left", left)
        .log("store is stopping");
  }
}
