package dev.cairn.store;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loop;
import dev.cairn.base.env.Loops;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.engine.Engine;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.engine.replicated.DiskUsage;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.ReadGuard;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteListener;
import dev.cairn.multiraft.MultiRaft;
import dev.cairn.multiraft.metrics.RaftstoreMetrics;
import dev.cairn.multiraft.transport.Transport;
import dev.cairn.multiraft.transport.TransportListener;
import dev.cairn.store.config.ReadpoolSettings;
import dev.cairn.store.config.ServerSettings;
import dev.cairn.store.corruption.DamagedRegions;
import dev.cairn.store.disk.DiskUsageTracker;
import dev.cairn.store.flow.FlowControl;
import dev.cairn.store.flow.FollowerFlowControl;
import dev.cairn.store.flow.WritePacer;
import dev.cairn.store.fsm.RaftMessageRouter;
import dev.cairn.store.fsm.StoreOperations;
import dev.cairn.store.health.CatchUpMonitor;
import dev.cairn.store.health.RemoteStoreTracker;
import dev.cairn.store.health.StoreHealth;
import dev.cairn.store.heartbeat.StoreHeartbeatReporter;
import dev.cairn.store.ingest.Ingestion;
import dev.cairn.store.inspect.RegionChecksumCache;
import dev.cairn.store.lifecycle.PeerLoader;
import dev.cairn.store.liveness.StoreLiveness;
import dev.cairn.store.maintenance.EngineMaintenance;
import dev.cairn.store.maintenance.ReplicatedDestruction;
import dev.cairn.store.message.ApplyObserver;
import dev.cairn.store.message.ApplyResult;
import dev.cairn.store.message.PeerMessage;
import dev.cairn.store.message.RegionObserver;
import dev.cairn.store.message.SplitOutcome;
import dev.cairn.store.message.TransferMessage;
import dev.cairn.store.pd.LocalRecoveryPlan;
import dev.cairn.store.pd.PdGateway;
import dev.cairn.store.pd.StoreReadinessState;
import dev.cairn.store.peer.PeerServices;
import dev.cairn.store.peer.PreAdminHook;
import dev.cairn.store.peer.ReadDelegate;
import dev.cairn.store.peer.RegionMap;
import dev.cairn.store.read.ReplicaReads;
import dev.cairn.store.region.StoreSafePoints;
import dev.cairn.store.replication.SemiSync;
import dev.cairn.store.snapshot.SnapshotBuilder;
import dev.cairn.store.snapshot.SnapshotInstaller;
import dev.cairn.store.snapshot.SnapshotManager;
import dev.cairn.store.split.LoadSplitter;
import dev.cairn.store.tracking.WriteTrackers;
import dev.cairn.store.transfer.LeaderEvictor;
import dev.cairn.store.transfer.PdLossEvictor;
import dev.cairn.store.write.WriteSubmitter;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A store: wires the components that run the peers of many Regions, and accepts their requests.
///
/// The first fatal error is kept; from then on the store serves nothing.
///
/// Thread-safe, except [#start] and [#close].
public final class Store implements ReplicatedKv, AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Store.class);
  private static final String SNAPSHOT_DIR = "snap";
  private static final String INGEST_DIR = "ingest";
  private static final int BACKGROUND_THREADS = 2;
  private static final int SNAPSHOT_QUEUE_MAX = 4096;
  private static final int ABSENT_PEER_QUEUE_MAX = 4096;

  /// The lag at which TiKV, too, refuses to transfer leadership to a peer.
  private static final int LAGGING_ENTRIES = 128;

  private final long id;
  private final Consumer<Throwable> onFatal;
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
  private final RegionMap regions = new RegionMap();
  private final StoreHealth health;
  private final FlowControl flow;
  private final FollowerFlowControl followerFlow;
  private final MultiRaft<PeerMessage, ApplyResult> multiRaft;
  private final SnapshotManager snapshots;
  private final Loops.Pool flusher;
  private final Loops.Pool absentPeerPool;
  private final PeerServices services;
  private final DamagedRegions damaged;
  private final EngineMaintenance maintenance;
  private final Ingestion ingestion;
  private final Loop livenessLoop;
  private final StoreLiveness liveness;
  private final StoreOperations operations;
  private final LeaderEvictor evictor;
  private final ReplicaReads replicaReads;
  private final RaftMessageRouter router;
  private final RaftKv kv;
  private final Inspection inspection;
  private final StoreTicker ticker;
  private volatile PreAdminHook preAdminHook = PreAdminHook.NONE;

  /// The dependencies of a store.
  ///
  /// @param id the store's id, see [dev.cairn.store.lifecycle.Bootstrap]
  /// @param engine used by this store only
  /// @param log used by this store only
  /// @param onFatal called once, with the error that stops the store
  public record Dependencies(
      long id,
      Env env,
      Engine engine,
      RaftLog log,
      Transport transport,
      PdGateway pd,
      Consumer<Throwable> onFatal) {
    private Dependencies monitoredBy(StoreHealth health) {
      return new Dependencies(
          id, env, health.monitor(engine), health.monitor(log), transport, pd, onFatal);
    }
  }

  /// Creates the components; no peer is open until [#start].
  public Store(Dependencies unmonitored, StoreConfig config) throws IOException {
    this.id = unmonitored.id();
    this.onFatal = unmonitored.onFatal();
    var env = unmonitored.env();
    var remotes =
        new RemoteStoreTracker(env.clock(), StoreLiveness.timeout(config.multiRaft()).dividedBy(2));
    this.health =
        new StoreHealth(
            id, env, config.settings(), config.logDir(), config.engineDir(), remotes, this::fail);
    var deps = unmonitored.monitoredBy(health);
    var engine = deps.engine();
    String name = "store-" + id;
    var pacer = new WritePacer(env.clock(), () -> env.loops().open(name + "-pacer", this::fail));
    this.flow = new FlowControl(config.flow(), env.random(), pacer);
    this.followerFlow = createFollowerFlow(env);
    this.multiRaft =
        new MultiRaft<>(
            name, env, config.multiRaft(), engine, deps.log(), deps.transport(), this::fail);
    this.snapshots = openSnapshots(deps, config);
    this.flusher = env.loops().pool(name + "-flush", 1, SNAPSHOT_QUEUE_MAX, this::fail);
    this.services = createServices(deps, config);
    this.damaged = new DamagedRegions(services);
    this.absentPeerPool =
        env.loops().pool(name + "-peer-create", 1, ABSENT_PEER_QUEUE_MAX, this::fail);
    this.maintenance = new EngineMaintenance(services, flusher, snapshots::tryRun);
    this.livenessLoop = env.loops().open(name + "-liveness", this::fail);
    this.liveness =
        new StoreLiveness(
            services,
            config.multiRaft(),
            livenessLoop,
            services.raftstore().flushInterval(),
            maintenance::requestFlush,
            flow::debtPercent);
    this.ingestion =
        new Ingestion(
            services, env, config.dataDir().resolve(INGEST_DIR), flow, damaged, this::fail);
    var checksums = new RegionChecksumCache(engine);
    this.operations =
        new StoreOperations(
            services, snapshots, maintenance, liveness, checksums, damaged, ingestion, flusher);
    this.evictor = new LeaderEvictor(health, regions, multiRaft);
    var groups = new ReplicaReads.RaftState(multiRaft::isHibernated, multiRaft::committed);
    this.replicaReads =
        new ReplicaReads(id, regions, deps.transport(), services.disk(), env.clock(), groups);
    long backlogMax = config.backlogBytesMax();
    this.router =
        new RaftMessageRouter(
            operations, liveness, replicaReads, evictor, damaged, absentPeerPool, backlogMax);
    var writer = new WriteSubmitter(services, flow, followerFlow, backlogMax);
    this.kv =
        new RaftKv(
            services,
            writer,
            ingestion.submitter(),
            evictor,
            liveness,
            damaged,
            () -> failure.get() != null);
    this.inspection = new Inspection(engine, deps.log(), regions, checksums);
    this.ticker = createTicker(deps, config);
  }

  private FollowerFlowControl createFollowerFlow(Env env) {
    return new FollowerFlowControl(
        id,
        health.remotes(),
        () -> regions.leaders().stream().map(ReadDelegate::region).toList(),
        new WritePacer(
            env.clock(), () -> env.loops().open("store-" + id + "-follower-pacer", this::fail)));
  }

  private SnapshotManager openSnapshots(Dependencies deps, StoreConfig config) throws IOException {
    var disk = deps.env().disk();
    var root = config.dataDir().resolve(SNAPSHOT_DIR);
    int readThreads = config.settings().get(ReadpoolSettings.class).maxThreadCount();
    return new SnapshotManager(
        new SnapshotBuilder(deps.engine(), disk),
        new SnapshotInstaller(deps.engine(), disk, root.resolve("apply")),
        deps.transport(),
        disk,
        root,
        config.settings().get(ServerSettings.class).concurrentSendSnapLimit(),
        new SnapshotManager.Pools(
            openPool(deps, "snap-gen", Math.max(1, readThreads / 2)),
            openPool(deps, "snap-apply", 1),
            openPool(deps, "background", BACKGROUND_THREADS)));
  }

  private Loops.Pool openPool(Dependencies deps, String job, int threads) {
    return deps.env()
        .loops()
        .pool("store-" + id + "-" + job, threads, SNAPSHOT_QUEUE_MAX, this::fail);
  }

  private PeerServices createServices(Dependencies deps, StoreConfig config) {
    var loops = deps.env().loops();
    var settings = config.settings();
    var readpool = settings.get(ReadpoolSettings.class);
    return new PeerServices(
        id,
        settings,
        deps.env().clock(),
        deps.engine(),
        deps.log(),
        deps.transport(),
        deps.pd(),
        multiRaft,
        regions,
        new DiskUsageTracker(id, settings),
        loops.pool(
            "store-" + id + "-read", readpool.maxThreadCount(), readpool.maxTasks(), this::fail),
        this::runPreAdminHook,
        new StoreSafePoints(deps.engine()),
        health,
        new SemiSync(id, settings, health.remotes()),
        new WriteTrackers(deps.env().clock()));
  }

  private StoreTicker createTicker(Dependencies deps, StoreConfig config) {
    var heartbeats =
        new StoreHeartbeatReporter(
            services,
            services.raftstore().pdStoreHeartbeatTickInterval(),
            snapshots::sending,
            snapshots::installing,
            damaged);
    // A new store gets its first replicas while it warms up.
    var catchUp =
        new CatchUpMonitor(
            health, () -> (health.isWarm() || regionCount() == 0) && condition().isCaughtUp());
    health.onSample(_ -> catchUp.onSample());
    health.onSample(heartbeats::onSample);
    var loadSplitter = new LoadSplitter(deps.env(), regions, multiRaft, config.settings());
    var tasks =
        new StoreTicker.Dependencies(
            heartbeats,
            services.disk(),
            flow,
            followerFlow,
            loadSplitter,
            maintenance::reclaimSpace,
            maintenance::flushConfChanges,
            maintenance::rotateReceipts,
            maintenance::compactLogs);
    return new StoreTicker(
        deps, config, tasks, deps.env().loops().open("store-" + id + "-ticker", this::fail));
  }

  public long id() {
    return id;
  }

  /// The receiver of messages from other stores.
  public TransportListener inbound() {
    return router;
  }

  /// Sets the hook that runs before a split, a merge or a planned leader transfer.
  public void setPreAdminHook(PreAdminHook hook) {
    preAdminHook = hook;
  }

  /// Opens the stored peers and starts ticking them.
  public void start() throws IOException {
    snapshots.recover();
    ingestion.files().recover();
    PeerLoader.loadAll(services.engine(), services.log(), operations.registry());
    services
        .pd()
        .setCommandListener(
            new PdCommandHandler(
                id, regions, multiRaft, this::runPreAdminHook, this::onRecoveryPlan, this::fail));
    multiRaft.start();
    ticker.start();
    ingestion.startCollecting(maintenance::requestFlush);
    health.onSample(evictor::onSample);
    var pdLossEvictor = new PdLossEvictor(services);
    health.onSample(_ -> pdLossEvictor.onSample());
    liveness.start();
    health.start();
  }

  /// Skipped on a hung disk, where writing out the in-memory locks would never finish.
  private void runPreAdminHook(long region, Runnable change) {
    (health.state().hung() ? PreAdminHook.NONE : preAdminHook).prepare(region, change);
  }

  private void onRecoveryPlan(LocalRecoveryPlan plan) {
    operations.unsafeRecovery().execute(plan);
    ticker.schedulePeerReport(inspection::peers);
  }

  private void fail(Throwable cause) {
    if (failure.compareAndSet(null, cause)) {
      log.atError()
          .setCause(cause)
          .addKeyValue("store", id)
          .log("store stopped serving after a fatal error; fix the cause and restart it");
      onFatal.accept(cause);
    }
  }

  @Override
  public void write(RegionContext context, WriteCommand command, WriteListener callback) {
    kv.write(context, command, callback);
  }

  @Override
  public long entryBytesMax() {
    return services.entryBytesMax();
  }

  @Override
  public boolean ingestsFiles() {
    return services.pd().formatLevel().includes(FormatLevel.LEVEL_3);
  }

  @Override
  public void ingest(RegionContext context, List<Mutation.Put> pairs, WriteListener callback) {
    if (ingestsFiles()) {
      kv.ingest(context, pairs, callback);
    } else {
      ReplicatedKv.super.ingest(context, pairs, callback);
    }
  }

  @Override
  public void read(RegionContext context, Consumer<ReadOutcome> callback) {
    kv.read(context, callback);
  }

  /// Splits a Region at ascending keys inside it. `callback` is called once: on the caller's thread
  /// if validation fails, otherwise on a store thread.
  public void split(RegionContext context, List<Key> keys, Consumer<SplitOutcome> callback) {
    kv.split(context, keys, callback);
  }

  /// Makes all peers of a Region led here compute a checksum of their data at the same log index.
  /// Each store reports its result through [Inspection#checksums]. `callback` is called when that
  /// entry is applied here or has failed.
  public void computeChecksum(long region, WriteListener callback) {
    kv.computeChecksum(region, callback);
  }

  /// Attaches `observer` to this store's peer of a Region, whatever its role.
  public void observe(long region, ApplyObserver observer) {
    if (failure.get() != null || !multiRaft.send(region, new PeerMessage.Observe(observer))) {
      observer.onRejected();
    }
  }

  /// Tells `observer`, on `loop`, of each Region that is led here and then of every change.
  public void addObserver(RegionObserver observer, Loop loop) {
    regions.addObserver(observer, loop);
  }

  /// Events that are already queued still arrive.
  public void removeObserver(RegionObserver observer) {
    regions.removeObserver(observer);
  }

  /// The GC safe points, below which transactional requests are refused.
  public StoreSafePoints safePoints() {
    return services.safePoints();
  }

  public WriteTrackers writeTrackers() {
    return services.writeTrackers();
  }

  /// The local state, for debugging tools.
  public Inspection inspection() {
    return inspection;
  }

  /// Deletes the data in a range, which must have an end, from every Region that has a replica
  /// here. `callback` receives null once these replicas have none left. After any error except
  /// [RegionError.Undetermined], nothing was done.
  public void destroyRange(KeyRange range, Consumer<@Nullable RegionError> callback) {
    var stopped = kv.checkRunning();
    if (stopped != null) {
      callback.accept(stopped);
    } else {
      new ReplicatedDestruction(services, maintenance, livenessLoop, range, callback).run();
    }
  }

  /// Returns a test of whether [#destroyRange] has bypassed Raft at some time since this call. That
  /// removes files from open snapshots, one column family after another.
  public BooleanSupplier trackDestructions() {
    return maintenance.trackDestructions();
  }

  /// Whether this store holds a valid leader lease for the Region.
  public boolean hasValidLease(long region) {
    return kv.hasValidLease(region);
  }

  @Override
  public @Nullable RegionError redirect(long region) {
    return kv.redirect(region);
  }

  /// The health of the disks and of the connection to PD.
  public StoreHealth health() {
    return health;
  }

  /// The Regions that overlap corrupt data files.
  public DamagedRegions corruption() {
    return damaged;
  }

  /// The state of semi-synchronous replication.
  public SemiSync semiSync() {
    return services.semiSync();
  }

  /// The Regions that this store leads, for local scans. Their data may be stale, and only
  /// [RegionView#confirm] tells whether it is still present.
  public List<RegionView> leaderRegions() {
    return List.copyOf(regions.leaders());
  }

  /// The same for all Regions whose data this store has, whatever its role.
  public List<RegionView> replicaRegions() {
    return regions.all().stream()
        .filter(delegate -> delegate.role().initialized())
        .map(RegionView.class::cast)
        .toList();
  }

  /// The one of [#leaderRegions] that has this id.
  public Optional<RegionView> leaderRegion(long id) {
    var delegate = regions.get(id);
    return delegate != null && delegate.role().isLeader()
        ? Optional.of(delegate)
        : Optional.empty();
  }

  /// Sets the lock check that follower reads of the Regions led here must pass.
  public void setReadGuard(ReadGuard guard) {
    replicaReads.setGuard(guard);
  }

  /// Publishes the resolved ts of Regions returned by [#leaderRegions]: nothing more commits at or
  /// below it, so all replicas can serve stale reads up to it. Call it periodically, from one
  /// thread.
  public void publishResolvedTs(Map<RegionView, Long> resolved) {
    replicaReads.publishResolvedTs(resolved);
  }

  /// The minimum of `leaderResolvedTs` and the safe ts of the Regions led elsewhere. Values of 0
  /// (unknown) are ignored.
  public long minSafeTs(long leaderResolvedTs) {
    return replicaReads.minSafeTs(leaderResolvedTs);
  }

  /// The lowest safe ts of all replicas here: 0 if one is unknown, 2^64-1 if there are none.
  public long replicaSafeTs() {
    return replicaReads.replicaSafeTs();
  }

  /// The term in which this store leads the first Region of the key space, or 0 if it does not.
  public long termOfFirstRegion() {
    var first = regions.first();
    return first != null && first.role().isLeader() ? first.term() : 0;
  }

  /// Summarizes the store's health. Scans all Regions.
  public StoreReadinessState condition() {
    var leaderless = new ArrayList<Long>();
    var lagging = new ArrayList<Long>();
    for (var delegate : regions.all()) {
      long region = delegate.region().id();
      if (delegate.role().leader() == null) {
        leaderless.add(region);
      } else if (multiRaft.applyLag(region) >= LAGGING_ENTRIES) {
        lagging.add(region);
      }
    }
    return new StoreReadinessState(multiRaft.size(), leaderless, lagging);
  }

  /// The writes that flow control has rejected for this store's compaction debt.
  public long writesRejectedForOwnDebt() {
    return flow.rejectedWrites();
  }

  /// The writes that flow control has rejected for the compaction debt of followers.
  public long writesRejectedForFollowerDebt() {
    return followerFlow.pacer().rejectedWrites();
  }

  /// Waits for a round trip through the Raft log writer. Returns false on timeout.
  public boolean awaitLog(Duration timeout) {
    return multiRaft.awaitLog(timeout);
  }

  /// Why flow control is rejecting writes, or empty.
  public String throttleReason() {
    return flow.throttleReason();
  }

  /// Whether flow control delays writes for this store's compactions.
  public boolean hasCompactionDebt() {
    return flow.debtPercent() > 0;
  }

  public DiskUsage diskUsage() {
    return services.disk().localUsage();
  }

  /// The disk space as last measured, which is also what PD is told.
  public StoreHeartbeatReporter.Space space() {
    return ticker.space();
  }

  /// The metrics of the Raft groups.
  public RaftstoreMetrics metrics() {
    return multiRaft.metrics();
  }

  /// The size of the files that [#ingest] has added to this store's replicas since its start.
  public long ingestedBytes() {
    return ingestion.applier().ingestedBytes();
  }

  /// The number of hibernated peers.
  public int hibernatedCount() {
    return multiRaft.hibernatedCount();
  }

  /// The number of Regions that this store leads.
  public int leaderCount() {
    return regions.leaders().size();
  }

  /// The number of Regions with a peer on this store.
  public int regionCount() {
    return multiRaft.size();
  }

  /// Tells the other stores and PD that this store will stop, so that it gets no more leaders.
  public void announceShutdown() {
    health.markStopping();
    liveness.announceStatus();
  }

  /// Starts transferring every leadership to another voter; [#leaderCount] shows the progress. A
  /// transfer that is already running continues.
  public void transferAllLeaders() {
    for (var delegate : regions.leaders()) {
      long region = delegate.region().id();
      runPreAdminHook(
          region, () -> multiRaft.trySend(region, new TransferMessage.BeforeShutdown()));
    }
  }

  /// Persists accepted writes and applies the committed ones; pending writes fail as undetermined.
  /// The caller closes the engine, the log and the transport.
  @Override
  public void close() {
    health.close();
    ticker.close();
    maintenance.stop();
    followerFlow.pacer().close();
    flow.pacer().close();
    liveness.close();
    absentPeerPool.close();
    ingestion.close();
    multiRaft.close();
    flusher.close();
    snapshots.close();
    services.readPool().close();
    operations.registry().shutdown();
  }
}
