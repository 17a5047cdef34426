package dev.cairn.server;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loops;
import dev.cairn.base.env.QueueLoad;
import dev.cairn.base.env.SystemMemory;
import dev.cairn.base.env.WatchedLoops;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.format.ActiveFormatLevel;
import dev.cairn.base.format.FormatGate;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Engine;
import dev.cairn.engine.PutListener;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.engine.raftlog.segment.SegmentRaftLog;
import dev.cairn.engine.replicated.DiskUsage;
import dev.cairn.engine.replicated.GcSafePoints;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.rocks.RocksEngine;
import dev.cairn.multiraft.transport.grpc.GrpcTransport;
import dev.cairn.multiraft.transport.grpc.RaftReceiver;
import dev.cairn.mvcc.Transactions;
import dev.cairn.mvcc.flow.MaxTsLimit;
import dev.cairn.mvcc.gc.GarbageSweep;
import dev.cairn.mvcc.read.EarlierRecords;
import dev.cairn.mvcc.read.LockedKeys;
import dev.cairn.mvcc.read.MemoryLocks;
import dev.cairn.mvcc.read.NewestRecords;
import dev.cairn.mvcc.record.Timestamps;
import dev.cairn.mvcc.replica.CommitGuard;
import dev.cairn.mvcc.resolved.ResolvedWatch;
import dev.cairn.net.channel.ChannelPool;
import dev.cairn.net.channel.EventLoops;
import dev.cairn.net.channel.HostPort;
import dev.cairn.net.debug.DebugRoutes;
import dev.cairn.net.placement.PdClient;
import dev.cairn.net.placement.PdClientConfig;
import dev.cairn.net.ready.Readiness;
import dev.cairn.net.ready.ReadyMetrics;
import dev.cairn.net.ready.ReadyRoutes;
import dev.cairn.net.status.RuntimeMetrics;
import dev.cairn.net.status.StatusAddress;
import dev.cairn.net.status.StatusRoutes;
import dev.cairn.net.status.StatusServer;
import dev.cairn.net.tls.Tls;
import dev.cairn.server.admission.Admission;
import dev.cairn.server.bulk.BulkLoad;
import dev.cairn.server.config.Derived;
import dev.cairn.server.config.LiveSettings;
import dev.cairn.server.config.SettingsRoutes;
import dev.cairn.server.config.StoreServerConfig;
import dev.cairn.server.expiry.ExpirySweep;
import dev.cairn.server.grpc.DeadlockDetector;
import dev.cairn.server.grpc.DeadlockLookout;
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
import dev.cairn.server.memory.MemoryPlan;
import dev.cairn.server.operation.Reading;
import dev.cairn.server.placement.FirstLeader;
import dev.cairn.server.placement.PdAddressBook;
import dev.cairn.server.placement.PdContact;
import dev.cairn.server.placement.PdPlacement;
import dev.cairn.server.placement.StoreAddresses;
import dev.cairn.server.placement.StoreFormat;
import dev.cairn.server.raw.RawKind;
import dev.cairn.server.raw.RawOperations;
import dev.cairn.server.ready.StoreChecks;
import dev.cairn.server.region.HealthFeedbackSource;
import dev.cairn.server.region.RegionOperations;
import dev.cairn.server.trace.AnsweredRequest;
import dev.cairn.server.trace.Collector;
import dev.cairn.server.trace.SlowLog;
import dev.cairn.server.trace.Spans;
import dev.cairn.server.txn.TxnOperations;
import dev.cairn.server.txn.VersionKind;
import dev.cairn.store.Store;
import dev.cairn.store.life.Bootstrap;
import dev.cairn.store.life.StoredData;
import dev.cairn.store.region.DataKeys;
import dev.cairn.store.region.EngineProbe;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A store as a process, or as part of one: takes its directory and its ports, finds its cluster,
/// opens what it has, and serves.
///
/// [#start] reads top to bottom as the store comes up; [#close] goes the other way. What breaks a
/// store while it runs completes [#fatal]; whoever started it then closes it and exits.
public final class StoreServer implements AutoCloseable {
  /// What clients are told; they choose their behaviour by it.
  public static final String REPORTED_VERSION = "8.5.0";

  private static final Logger LOG = LoggerFactory.getLogger(StoreServer.class);
  private static final int TXN_THREADS = 2;
  private static final int DISK_READS_MAX = 16_384;
  private static final Duration CALLS_GRACE = Duration.ofMillis(200);
  private static final Duration SAFE_POINT_POLL = Duration.ofSeconds(10);

  private final Env env;
  private final Env unwatched;
  private final WatchedLoops threads;
  private final LiveSettings settings;

  /// What the store was started with.
  private final StoreServerConfig config;

  private final MemoryPlan memory;
  private final CompletableFuture<Throwable> fatal = new CompletableFuture<>();
  private final Teardown teardown = new Teardown();
  private final ActiveFormatLevel formatLevel = new ActiveFormatLevel();
  private final Door door = new Door();
  private final InFlightRequests inFlight = new InFlightRequests();
  private final MemoryLocks locks;
  private final DeadlockDetector detector;
  private final PrometheusRegistry metrics = new PrometheusRegistry();
  private final AtomicBoolean closed = new AtomicBoolean();
  private volatile @Nullable Parts parts;
  private volatile @Nullable Readiness readiness;
  private volatile @Nullable ResolvedWatch resolved;

  private record Parts(Store store, EngineProbe probe, GrpcFront front, HostPort statusAddress) {}

  private StoreServer(Env unwatched, MemoryPlan memory, LiveSettings settings) {
    this.unwatched = unwatched;
    this.threads = new WatchedLoops(unwatched.loops(), unwatched.clock());
    this.env = new Env(unwatched.clock(), unwatched.dice(), unwatched.disk(), threads);
    this.memory = memory;
    this.settings = settings;
    this.config = settings.get();
    this.locks = new MemoryLocks(new LockedKeys(memory.lockedKeys()));
    this.detector = new DeadlockDetector(this::termOfFirstRegion, env.clock());
  }

  /// Starts a store with event loops of its own; returns when it serves. Throws [CairnException]
  /// with what is wrong and what to do.
  public static StoreServer start(Env env, StoreServerConfig config) {
    var memory = plan(config);
    var settings = LiveSettings.open(env.disk(), config, memory);
    var server = new StoreServer(env, memory, settings);
    var loops = EventLoops.open("grpc", settings.get().server().grpcConcurrency());
    server.teardown.push("event loops", loops::close);
    return server.open(loops);
  }

  /// The same on event loops that are shared and stay the caller's, and with a share of the
  /// process's memory.
  public static StoreServer start(
      Env env, EventLoops eventLoops, MemoryPlan memory, StoreServerConfig config) {
    return new StoreServer(env, memory, LiveSettings.open(env.disk(), config, memory))
        .open(eventLoops);
  }

  /// What the store may take if it has this process to itself.
  public static MemoryPlan plan(StoreServerConfig config) {
    return MemoryPlan.of(config.memoryUsageLimit(), SystemMemory.read());
  }

  private StoreServer open(EventLoops eventLoops) {
    boolean opened = false;
    try {
      watch(eventLoops);
      bringUp(eventLoops);
      opened = true;
      return this;
    } catch (IOException failed) {
      throw new CairnException(
          ErrorCode.DISK_FAILED,
          "data directory " + config.storage().dataDir() + ": " + failed.getMessage(),
          failed);
    } finally {
      if (!opened) {
        teardown.close();
      }
    }
  }

  /// Lets readiness notice an event loop that is blocked.
  private void watch(EventLoops eventLoops) {
    int number = 0;
    for (var loop : eventLoops.allLoops(this::fail)) {
      teardown.push("event loop watch", threads.watch("grpc-" + number++, loop)::close);
    }
  }

  private void bringUp(EventLoops eventLoops) throws IOException {
    // Takes as long as finding PD does.
    env.loops().spawn("load-engine", RocksEngine::load);
    var dataDir = DataDir.open(env.disk(), config.storage().dataDir());
    teardown.push("data directory", dataDir::close);
    var format = new StoreFormat(dataDir, formatLevel, env.loops(), this::fail);
    teardown.push("format marker", format::close);
    var tls = Tls.open(config.security().tls(), env, this::fail);
    teardown.push("certificates", tls::close);
    var channels = new ChannelPool(eventLoops, env.loops(), ChannelPool.Config.DEFAULT.with(tls));
    teardown.push("channels", channels::close);
    var pd = PdClient.open(env, channels, pdConfig());
    teardown.push("PD client", pd::close);
    // First of all: whoever asks for it hears what the store waits for.
    var contact = new PdContact(env.clock(), this::lookAnew);
    var status = openStatusPort(openReadiness(pd, contact, format), tls);
    LOG.atInfo().addKeyValue("pd", config.pd().endpoints()).log("Store looks for its cluster");
    long cluster = PdClient.await(pd.clusterId());
    dataDir.checkCluster(cluster);

    var engine = RocksEngine.open(Derived.engineDirectory(config), Derived.engine(config, memory));
    teardown.push("engine", () -> closeEngine(engine));
    var probe = new EngineProbe(engine);
    teardown.push("engine's probe", probe::close);
    var log =
        SegmentRaftLog.open(
            env.disk(), Derived.raftLogDirectory(config), Derived.raftLog(config, memory));
    teardown.push("Raft log", log::close);
    dataDir.checkRawFormat(config.storage().rawFormat(), () -> StoredData.isThere(engine, log));

    var admission = Derived.admission(config, memory, env.clock());
    var newest = notesOf(engine);
    var diskPool = openDiskPool();
    var txn = openTransactions(pd, channels, newest, diskPool);
    var addresses = new StoreAddresses(pd);
    var relay = new Relay(channels, addresses::contain, admission);
    var front = openPort(new Port(eventLoops, tls, cluster, relay), txn, admission, diskPool);
    var self = StoreRegistration.describe(config, front.address(), status);
    var placement = new PdPlacement(pd, self, env, contact, format);
    long id = new Bootstrap(engine, log, placement).run();
    dataDir.claim(cluster, id);
    StoreRegistration.checkNotRemoved(config, pd, id);
    placement.putStore(id);

    var store = openStore(new Opened(id, engine, log), pd, channels, placement);
    store.beforeChanges(txn.transactions()::beforeChange);
    var sweep = openSweep(store);
    openAftercare(store, pd, txn, engine, newest);
    RuntimeMetrics.register(metrics);
    store.times().register(metrics);
    StoreMetrics.register(metrics, store, engine, log, admission);
    StoreMetrics.register(metrics, sweep);
    StoreMetrics.register(metrics, env.disk());
    StoreMetrics.register(metrics, txn.transactions());
    if (config.storage().rawFormat() == RawFormat.V2) {
      StoreRegistration.divideKeyspaces(pd);
    }
    addresses.refresh();
    parts = new Parts(store, probe, front, status);
    front.serving(true);
    lookAnew();
    LOG.atInfo()
        .addKeyValue("store", id)
        .addKeyValue("address", front.address())
        .addKeyValue("status", status)
        .addKeyValue("cluster", Long.toUnsignedString(cluster))
        .addKeyValue("memory", memory)
        .log("Store serves");
  }

  /// Flushed first, so that the next start has little log to apply again.
  private void closeEngine(Engine engine) {
    if (!fatal.isDone()) {
      engine.flush();
    }
    engine.close();
  }

  private PdClientConfig pdConfig() {
    return PdClientConfig.of(config.pd().endpoints()).withCallTimeout(config.pd().callTimeout());
  }

  private Loops.Pool openDiskPool() {
    int count = config.disk().readThreads();
    // A bug that one request meets must not stop the store just because it missed the cache.
    Consumer<Throwable> onFailure =
        thrown -> {
          if (thrown instanceof RuntimeException bug) {
            unexpected(bug);
          } else {
            fail(thrown);
          }
        };
    var pool = env.loops().pool("disk-read", count, DISK_READS_MAX, onFailure);
    teardown.push("disk read pool", pool::close);
    return pool;
  }

  private record Port(EventLoops eventLoops, Tls tls, long cluster, Relay relay) {}

  private GrpcFront openPort(
      Port port, TxnOperations.Parts txn, Admission admission, Loops.Pool diskPool)
      throws IOException {
    Loops.Pool readPool =
        env.loops()
            .pool(
                "raw-read",
                config.readpool().maxThreadCount(),
                config.readpool().maxTasks(),
                this::fail);
    teardown.push("read pool", readPool::close);
    var readLoad = new QueueLoad(env.clock(), config.readpool().maxThreadCount());
    var answers =
        new Admission("answers that clients have yet to read", memory.answers(), env.clock());
    var reading = new Reading(door, diskPool, readPool, readLoad, admission, env.clock());
    var feedback = new HealthFeedbackSource(this::idOrZero, this::slowScore);
    var service =
        new TikvService(
            port.cluster,
            new TikvService.Operations(
                RawOperations.over(reading, Derived.rawRules(config, memory, env.clock())),
                TxnOperations.over(reading, txn, Derived.txnRules(config, memory)),
                RegionOperations.over(
                    door, door, config.storage().rawFormat(), this::safeTimestamp, feedback)),
            door,
            new GrpcMetrics(metrics, env.clock(), openTrace()),
            new TikvService.Load(
                admission::loadPercent, new Outgoing(answers), feedback, inFlight, env.clock()),
            this::unexpected);
    var debug =
        new DebugService(
            door::store, port.cluster, config.storage().rawFormat(), readPool, this::unexpected);
    var deadlocks = new DeadlockService(detector, txn.transactions()::waiting);
    var bulk = openImports(readPool, admission);
    var arriving = new Admission("requests that arrive", memory.arriving(), env.clock());
    var limits =
        new GrpcFront.Limits(
            Math.toIntExact(memory.messageMax()), config.server().grpcConcurrentStream(), arriving);
    var place =
        new GrpcFront.Place(HostPort.parse(config.server().addr(), "--addr"), "--addr", port.tls);
    var front =
        GrpcFront.start(
            port.eventLoops,
            place,
            limits,
            List.of(port.relay.before(service), debug, deadlocks, bulk));
    teardown.push("client port", front::close);
    return front;
  }

  private ImportService openImports(Loops.Pool readPool, Admission admission) throws IOException {
    var loop = env.loops().open("import", this::fail);
    teardown.push("bulk loads", loop::close);
    var directory = config.storage().dataDir().resolve("import");
    var load =
        BulkLoad.open(
            new BulkLoad.Parts(door, readPool, loop, admission, this::hasRoom, env, directory));
    var kinds =
        new ImportService.Kinds(
            new VersionKind(Derived.txnRules(config, memory)),
            new RawKind(Derived.rawRules(config, memory, env.clock())));
    return new ImportService(load, kinds, this::unexpected);
  }

  private boolean hasRoom() {
    var store = door.store();
    return store == null || store.diskUsage() == DiskUsage.NORMAL;
  }

  /// Who hears of single requests.
  private AnsweredRequest.Listener openTrace() {
    var slow = new SlowLog(() -> settings.get().slowLogThreshold());
    var endpoint = config.tracing().otlpEndpoint();
    if (endpoint.isEmpty()) {
      return slow;
    }
    var collector = new Collector(endpoint, "cairn-store", config.server().addr());
    teardown.push("collector", collector::close);
    var spans =
        new Spans(
            collector, slow, () -> settings.get().tracing().sampleRatio(), env.clock(), env.dice());
    return request -> {
      slow.answered(request);
      spans.answered(request);
    };
  }

  private int slowScore() {
    var store = door.store();
    return store == null ? 1 : store.health().state().score();
  }

  private long idOrZero() {
    var store = door.store();
    return store == null ? 0 : store.id();
  }

  private long termOfFirstRegion() {
    var store = door.store();
    return store == null ? 0 : store.termOfFirstRegion();
  }

  /// Hears of what comes into the engine from its opening on.
  private NewestRecords notesOf(Engine engine) {
    long now = Timestamps.ofMillis(env.clock().wallMillis());
    var newest = new NewestRecords(now, memory.newestRecords());
    var listener = ofRecords(newest);
    engine.onPut(ColumnFamily.WRITE, () -> listener);
    engine.onPut(
        ColumnFamily.LOCK, locks.inEngine().listeners(key -> Key.of(DataKeys.decode(key))));
    return newest;
  }

  private static PutListener ofRecords(NewestRecords newest) {
    return key -> newest.comes(DataKeys.decode(key));
  }

  private TxnOperations.Parts openTransactions(
      PdClient pd, ChannelPool channels, NewestRecords newest, Loops.Pool diskPool) {
    var pool = env.loops().pool("txn", TXN_THREADS, config.readpool().maxTasks(), this::fail);
    teardown.push("transactions' pool", pool::close);
    var timers = env.loops().open("txn-wait", this::fail);
    teardown.push("transactions' timers", timers::close);
    var detectors = new FirstLeader(pd, new PdAddressBook(pd, env.clock()));
    var lookout = new DeadlockLookout(detector, detectors::find, channels, timers);
    var transactions =
        new Transactions(
            new Transactions.Parts(
                door,
                env.clock(),
                pool,
                diskPool,
                timers,
                locks,
                newest,
                Derived.pessimisticLocks(config, memory),
                lookout,
                pd::timestamp));
    lookout.attach(transactions);
    var limit = new MaxTsLimit(env.clock(), pd::timestamp);
    return new TxnOperations.Parts(transactions, locks, pool, limit);
  }

  private Readiness openReadiness(PdClient pd, PdContact contact, StoreFormat format) {
    var checks =
        StoreChecks.of(
            new StoreChecks.Parts(
                () -> parts == null ? null : parts().store,
                this::whyEnded,
                () -> parts().probe,
                pd,
                contact,
                threads,
                env.clock(),
                REPORTED_VERSION,
                format));
    var opened = Readiness.open(unwatched, "ready", checks, this::fail);
    teardown.push("readiness", opened::close);
    readiness = opened;
    ReadyMetrics.register(metrics, opened);
    return opened;
  }

  /// Readiness is about to change.
  private void lookAnew() {
    var looks = readiness;
    if (looks != null) {
      looks.lookNow();
    }
  }

  private HostPort openStatusPort(Readiness looks, Tls tls) {
    var listen = HostPort.parse(config.server().statusAddr(), "--status-addr");
    var routes = new ArrayList<>(ReadyRoutes.of(looks));
    routes.add(StatusRoutes.status());
    routes.addAll(SettingsRoutes.of(settings));
    routes.addAll(DebugRoutes.all());
    routes.add(StatusRoutes.metrics(metrics));
    routes.add(StatusRoutes.live(this::whyNotAlive));
    var status =
        StatusServer.start(
            new StatusAddress(listen.host(), listen.port(), "--status-addr"),
            tls,
            routes,
            env.loops());
    teardown.push("status port", status::close);
    return new HostPort(status.address().host(), status.address().port());
  }

  private record Opened(long id, Engine engine, RaftLog log) {}

  private Store openStore(Opened opened, PdClient pd, ChannelPool channels, PdPlacement placement)
      throws IOException {
    var snapshots = Derived.snapshots(settings::get);
    var transport =
        new GrpcTransport(
            new PdAddressBook(pd, env.clock()),
            channels,
            snapshots.pacer(),
            env,
            Derived.links(settings::get));
    teardown.push("transport", transport::close);
    var store =
        new Store(
            new Store.Parts(
                opened.id, env, opened.engine, opened.log, transport, placement, this::fail),
            Derived.store(settings::get, memory));
    teardown.push("store", store::close);
    store.guardReads(new CommitGuard(locks));
    transport.attach(store.inbound());
    var arriving = config.storage().dataDir().resolve("snap").resolve("receive");
    var receiver = new RaftReceiver(store.inbound(), snapshots, env, arriving, this::fail);
    teardown.push("receiver", receiver::close);
    // Data collected at format level 1 has no stored safe point. The sweep retries a failure.
    var _ = fetchSafePoints(pd, store).exceptionally(_ -> GcSafePoints.NONE).join();
    store
        .health()
        .onSample(disk -> {
          if (disk.hung()) {
            inFlight.abort(region -> store.redirect(region) instanceof RegionError.NotLeader);
          }
        });
    StoreMetrics.register(metrics, store.health(), store.semiSync());
    store.start();
    door.open(store, receiver);
    return store;
  }

  private static CompletableFuture<GcSafePoints> fetchSafePoints(PdClient pd, Store store) {
    return new GcSafePointSource(pd).get().thenApply(store.safePoints()::advance);
  }

  private ExpirySweep openSweep(Store store) {
    var loop = env.loops().open("store-" + store.id() + "-expiry", this::fail);
    var sweep =
        new ExpirySweep(
            new ExpirySweep.Parts(store::led, store, env.clock(), loop),
            config.storage().rawFormat(),
            config.storage().ttlCheckPollInterval());
    teardown.push("expiry sweep", sweep::close);
    sweep.start();
    return sweep;
  }

  /// Up to when any Region here can be read without asking anybody.
  private long safeTimestamp() {
    var watch = resolved;
    var store = door.store();
    return watch == null || store == null ? 0 : store.safeTimestamp(watch.timestamp());
  }

  /// Looks after what transactions leave, where there can be any.
  private void openAftercare(
      Store store, PdClient pd, TxnOperations.Parts txn, Engine engine, NewestRecords newest) {
    if (config.storage().rawFormat() != RawFormat.V1TTL) {
      var watchLoop = env.loops().open("store-" + store.id() + "-resolved", this::fail);
      var watch =
          new ResolvedWatch(
              new ResolvedWatch.Parts(
                  store::led,
                  locks,
                  txn.transactions().pessimistic(),
                  txn.maxTsLimit()::refresh,
                  store::tellResolved,
                  timestamp -> {
                    var _ = pd.reportResolved(store.id(), timestamp);
                  },
                  env.clock(),
                  watchLoop));
      teardown.push("resolved timestamp", watch::close);
      watch.start();
      resolved = watch;
      var loop = env.loops().open("store-" + store.id() + "-gc", this::fail);
      var sweep =
          new GarbageSweep(
              new GarbageSweep.Parts(
                  store::led,
                  store,
                  SAFE_POINT_POLL,
                  () -> fetchSafePoints(pd, store),
                  loop,
                  formatLevel));
      teardown.push("collection of old versions", sweep::close);
      sweep.start();
      new EarlierRecords(engine, ofRecords(newest), newest, loop).start();
      StoreMetrics.register(metrics, sweep);
    }
  }

  private List<String> whyNotAlive() {
    return fatal.isDone() ? List.of(whyEnded()) : List.of();
  }

  private String whyEnded() {
    if (fatal.isDone()) {
      return "the store has stopped: " + fatal.join();
    }
    return closed.get() ? "the store is stopping" : "";
  }

  /// A request made something throw. A broken disk or file ends the store; a bug that one request
  /// met does not.
  private void unexpected(RuntimeException thrown) {
    boolean broken =
        thrown instanceof CairnException known
            && switch (known.code()) {
              case FILE_CORRUPT, DISK_FULL, DISK_FAILED -> true;
              default -> false;
            };
    if (broken) {
      fail(thrown);
    } else {
      LOG.atError()
          .setCause(thrown)
          .log("A request failed because of a bug; the store goes on. Report this");
    }
  }

  private void fail(Throwable cause) {
    var up = parts;
    if (fatal.complete(cause) && up != null) {
      up.front.serving(false);
      lookAnew();
    }
  }

  private Parts parts() {
    var up = parts;
    if (up == null) {
      throw new IllegalStateException("the store has not started");
    }
    return up;
  }

  /// The store's id in its cluster.
  public long storeId() {
    return parts().store.id();
  }

  /// Where clients and other stores reach it.
  public HostPort address() {
    return parts().front.address();
  }

  /// The format level that this store may use now.
  public FormatGate formatGate() {
    return formatLevel;
  }

  /// What can be changed while it runs.
  public LiveSettings settings() {
    return settings;
  }

  /// Where its status is told.
  public HostPort statusAddress() {
    return parts().statusAddress;
  }

  /// Completes, never exceptionally, with the first failure after which the store serves nothing.
  /// It is logged already. The process shall close the store and exit with an error.
  public CompletableFuture<Throwable> fatal() {
    return fatal;
  }

  /// Stops: health says NOT_SERVING, leaderships are handed over, calls under way end, what was
  /// written is flushed. After a failure it stops at once. Again: nothing.
  @Override
  public void close() {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    var up = parts();
    up.front.serving(false);
    lookAnew();
    if (!fatal.isDone()) {
      int left = LeadershipHandover.run(up.store, env, settings.get().server().shutdownWait());
      LOG.atInfo()
          .addKeyValue("store", up.store.id())
          .addKeyValue("leadershipsLeft", left)
          .log("Store stops");
    }
    up.front.close(CALLS_GRACE);
    teardown.close();
  }
}
