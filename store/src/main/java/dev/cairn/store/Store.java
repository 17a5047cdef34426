package dev.cairn.store;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loops;
import dev.cairn.engine.Engine;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.engine.replicated.DiskUsage;
import dev.cairn.engine.replicated.ReadFrom;
import dev.cairn.engine.replicated.ReadGuard;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteListener;
import dev.cairn.multiraft.MultiRaft;
import dev.cairn.multiraft.measure.StepTimes;
import dev.cairn.multiraft.transport.Inbound;
import dev.cairn.multiraft.transport.Transport;
import dev.cairn.store.disk.DiskRoom;
import dev.cairn.store.flow.FlowControl;
import dev.cairn.store.fsm.RaftMessageRouter;
import dev.cairn.store.fsm.StoreOperations;
import dev.cairn.store.health.RemoteStores;
import dev.cairn.store.health.StoreHealth;
import dev.cairn.store.heartbeat.StoreHeartbeats;
import dev.cairn.store.inspect.Checksums;
import dev.cairn.store.lifecycle.PeerLoader;
import dev.cairn.store.liveness.StoreLiveness;
import dev.cairn.store.maintenance.EngineMaintenance;
import dev.cairn.store.message.ApplyResult;
import dev.cairn.store.message.PeerMessage;
import dev.cairn.store.message.SplitOutcome;
import dev.cairn.store.message.TransferMessage;
import dev.cairn.store.peer.BeforeChange;
import dev.cairn.store.peer.PeerServices;
import dev.cairn.store.peer.RegionMap;
import dev.cairn.store.read.ReplicaReads;
import dev.cairn.store.region.StoreSafePoints;
import dev.cairn.store.replication.SemiSync;
import dev.cairn.store.report.Placement;
import dev.cairn.store.report.RescueOrder;
import dev.cairn.store.report.StoreCondition;
import dev.cairn.store.snapshot.SnapshotBuilder;
import dev.cairn.store.snapshot.SnapshotInstaller;
import dev.cairn.store.snapshot.SnapshotTraffic;
import dev.cairn.store.split.LoadSplits;
import dev.cairn.store.transfer.LeaderEvictor;
import dev.cairn.store.write.WriteSubmitter;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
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
  private static final Logger logger = LoggerFactory.getLogger(Store.class);
  private static final String SNAPSHOTS = "snap";
  private static final int SNAPSHOT_THREADS = 2;
  private static final int SNAPSHOT_QUEUE_MAX = 4096;
  private static final int ABSENT_PEER_QUEUE_MAX = 4096;

  /// A peer that lags this far behind gets no leadership from TiKV either.
  private static final int BEHIND_ENTRIES = 128;

  private final long id;
  private final Consumer<Throwable> onFatal;
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
  private final RegionMap regions = new RegionMap();
  private final StoreHealth health;
  private final FlowControl flow;
  private final MultiRaft<PeerMessage, ApplyResult> multiRaft;
  private final SnapshotTraffic snapshots;
  private final Loops.Pool flusher;
  private final Loops.Pool absentPeerPool;
  private final PeerServices services;
  private final EngineMaintenance maintenance;
  private final StoreLiveness liveness;
  private final StoreOperations operations;
  private final LeaderEvictor evictor;
  private final ReplicaReads replicaReads;
  private final RaftMessageRouter router;
  private final RaftKv kv;
  private final Inspection inspection;
  private final Duties duties;
  private volatile BeforeChange beforeChange = BeforeChange.NOTHING;

  /// What a store is made of.
  ///
  /// @param id the store's id, see [dev.cairn.store.lifecycle.Bootstrap]
  /// @param env the outside
  /// @param engine the data, not shared with anybody
  /// @param log the Raft log, not shared with anybody
  /// @param transport to other stores
  /// @param placement PD
  /// @param onFatal hears of the failure that ends the store's service, once
  public record Parts(
      long id,
      Env env,
      Engine engine,
      RaftLog log,
      Transport transport,
      Placement placement,
      Consumer<Throwable> onFatal) {
    private Parts monitoredBy(StoreHealth health) {
      return new Parts(
          id, env, health.monitor(engine), health.monitor(log), transport, placement, onFatal);
    }
  }

  /// Creates the components; no peer is open until [#start].
  public Store(Parts given, StoreConfig config) throws IOException {
    this.id = given.id();
    this.onFatal = given.onFatal();
    var env = given.env();
    var remotes =
        new RemoteStores(env.clock(), StoreLiveness.timeout(config.multiRaft()).dividedBy(2));
    this.health = new StoreHealth(id, env, config.disks(), remotes, this::fail);
    var parts = given.monitoredBy(health);
    var engine = parts.engine();
    String name = "store-" + id;
    this.flow = new FlowControl(config.flow(), env.dice());
    this.multiRaft =
        new MultiRaft<>(
            name, env, config.multiRaft(), engine, parts.log(), parts.transport(), this::fail);
    this.snapshots = openSnapshots(parts, config);
    this.flusher = env.loops().pool(name + "-flush", 1, SNAPSHOT_QUEUE_MAX, this::fail);
    this.services = createServices(parts, config);
    this.absentPeerPool =
        env.loops().pool(name + "-peer-create", 1, ABSENT_PEER_QUEUE_MAX, this::fail);
    this.maintenance = new EngineMaintenance(services, flusher, snapshots::tryRun);
    var livenessLoop = env.loops().open(name + "-vigil", this::fail);
    this.liveness =
        new StoreLiveness(
            services, config.multiRaft(), livenessLoop, config.flush(), maintenance::requestFlush);
    var checksums = new Checksums(engine);
    this.operations =
        new StoreOperations(services, snapshots, maintenance, liveness, checksums, flusher);
    this.evictor = new LeaderEvictor(health, regions, multiRaft);
    var groups = new ReplicaReads.Groups(multiRaft::isResting, multiRaft::committed);
    this.replicaReads =
        new ReplicaReads(id, regions, parts.transport(), services.disk(), env.clock(), groups);
    long backlogMax = config.backlogBytesMax();
    this.router =
        new RaftMessageRouter(
            operations, liveness, replicaReads, evictor, absentPeerPool, backlogMax);
    var writer = new WriteSubmitter(services, flow, backlogMax);
    this.kv = new RaftKv(services, writer, evictor, liveness, () -> failure.get() != null);
    this.inspection = new Inspection(engine, parts.log(), regions, checksums);
    this.duties = createDuties(parts, config);
  }

  private SnapshotTraffic openSnapshots(Parts parts, StoreConfig config) throws IOException {
    var disk = parts.env().disk();
    var root = config.dataDir().resolve(SNAPSHOTS);
    return new SnapshotTraffic(
        new SnapshotBuilder(parts.engine(), disk),
        new SnapshotInstaller(parts.engine(), disk, root.resolve("apply")),
        parts.transport(),
        disk,
        root,
        config.snapshotSendsMax(),
        parts
            .env()
            .loops()
            .pool("store-" + id + "-snap", SNAPSHOT_THREADS, SNAPSHOT_QUEUE_MAX, this::fail));
  }

  private PeerServices createServices(Parts parts, StoreConfig config) {
    var loops = parts.env().loops();
    return new PeerServices(
        id,
        config.peer(),
        parts.env().clock(),
        parts.engine(),
        parts.log(),
        parts.transport(),
        parts.placement(),
        multiRaft,
        regions,
        new DiskRoom(id, config.reserveBytes()),
        loops.pool(
            "store-" + id + "-read", config.readThreads(), config.readQueueMax(), this::fail),
        this::prepareChange,
        new StoreSafePoints(parts.engine()),
        health,
        new SemiSync(id, config.semiSync(), health.remotes()));
  }

  private Duties createDuties(Parts parts, StoreConfig config) {
    var heartbeats =
        new StoreHeartbeats(
            services, config.storeHeartbeat(), snapshots::sending, snapshots::installing);
    health.onSample(heartbeats::onSample);
    var loads = new LoadSplits(parts.env(), regions, multiRaft, config.load());
    var tasks =
        new Duties.Rooms(
            heartbeats,
            services.disk(),
            flow,
            loads,
            maintenance::reclaimSpace,
            maintenance::compactLogs);
    return new Duties(
        parts, config, tasks, parts.env().loops().open("store-" + id + "-duty", this::fail));
  }

  /// The store's id.
  public long id() {
    return id;
  }

  /// Where messages from other stores go.
  public Inbound inbound() {
    return router;
  }

  /// Who is to be asked from now on before a Region changes as planned.
  public void beforeChanges(BeforeChange settler) {
    beforeChange = settler;
  }

  /// Opens the peers and lets time pass for them.
  public void start() throws IOException {
    snapshots.recover();
    PeerLoader.loadAll(services.engine(), services.log(), operations.registry());
    services
        .pd()
        .onOrder(
            new PdOrderHandler(
                id, regions, multiRaft, this::prepareChange, this::onRescue, this::fail));
    multiRaft.start();
    duties.start();
    health.onSample(evictor::onSample);
    liveness.start();
    health.start();
  }

  /// Skipped on a hung disk, where writing out the in-memory locks would never finish.
  private void prepareChange(long region, Runnable change) {
    (health.state().hung() ? BeforeChange.NOTHING : beforeChange).prepare(region, change);
  }

  private void onRescue(RescueOrder order) {
    operations.unsafeRecovery().execute(order);
    duties.reportPeersSoon(inspection::peers);
  }

  private void fail(Throwable cause) {
    if (failure.compareAndSet(null, cause)) {
      logger
          .atError()
          .setCause(cause)
          .addKeyValue("store", id)
          .log("store stops serving: its state may be wrong if it went on; restart it once mended");
      onFatal.accept(cause);
    }
  }

  /// What ended the store's service, or null.
  public @Nullable Throwable failure() {
    return failure.get();
  }

  @Override
  public void write(RegionContext context, WriteCommand command, WriteListener done) {
    kv.write(context, command, done);
  }

  @Override
  public void read(RegionContext context, Consumer<ReadOutcome> callback) {
    kv.read(context, callback);
  }

  /// Divides a Region at keys that lie inside it and ascend. `done` is called once: on the caller's
  /// thread if the wish is refused at the door, else on a thread of the store's.
  public void split(RegionContext context, List<Key> keys, Consumer<SplitOutcome> done) {
    kv.split(context, keys, done);
  }

  /// Lets all peers of a Region that is led here take a checksum of their data at the same place of
  /// the log; [Inspection#checksums] tells it on each store once it is counted. `done` hears when
  /// that place is applied here, or why it will not be.
  public void takeChecksum(long region, WriteListener done) {
    kv.computeChecksum(region, done);
  }

  /// The GC safe points, below which transactional requests are refused.
  public StoreSafePoints safePoints() {
    return services.safePoints();
  }

  /// What tools may know.
  public Inspection inspection() {
    return inspection;
  }

  /// Deletes what this store has of a range, in all Regions and below Raft; nobody may use those
  /// keys again. `done` hears null when it is durably gone, else why nothing was done; on a thread
  /// of the store's, or on the caller's if it is refused.
  public void destroyRange(KeyRange range, Consumer<@Nullable RegionError> done) {
    var stopped = kv.checkRunning();
    if (stopped != null) {
      done.accept(stopped);
    } else if (!maintenance.destroyRange(range, () -> done.accept(null))) {
      done.accept(
          new RegionError.ServerBusy(
              "snapshot worker queue is full", PeerServices.BUSY_BACKOFF_MILLIS));
    }
  }

  /// Whether this store would answer reads of a Region at this moment without asking anybody.
  /// Thread-safe.
  public boolean holdsLease(long region) {
    return kv.holdsLease(region);
  }

  @Override
  public @Nullable RegionError redirect(long region) {
    return kv.redirect(region);
  }

  /// The health of the disks.
  public StoreHealth health() {
    return health;
  }

  /// The state of semi-synchronous replication.
  public SemiSync semiSync() {
    return services.semiSync();
  }

  /// The Regions that this store leads at this moment, to be looked through without asking anybody:
  /// what is read may be old, and [RegionView#confirm] alone says whether it is still here.
  public List<RegionView> led() {
    return List.copyOf(regions.led());
  }

  /// Asks `guard` before other replicas of the Regions led here are read, from now on.
  public void guardReads(ReadGuard guard) {
    replicaReads.guard(guard);
  }

  /// Somebody has looked at Regions as [#led] gave them, and found that nothing will be committed
  /// in them any more up to these timestamps: all their replicas can be read as of those then
  /// ([ReadFrom.Past]). For one thread, which looks again and again.
  public void tellResolved(Map<RegionView, Long> resolved) {
    replicaReads.tell(resolved);
  }

  /// The earliest of `led` and of how far the Regions that others lead can be read here without
  /// asking anybody. Regions of which nothing is known do not count, nor does a `led` of 0.
  public long safeTimestamp(long led) {
    return replicaReads.safeTimestamp(led);
  }

  /// The term in which this store leads the first Region of all, 0 if it does not.
  public long termOfFirstRegion() {
    var first = regions.first();
    return first != null && first.standing().leads() ? first.term() : 0;
  }

  /// How the store is. Looks at every Region.
  public StoreCondition condition() {
    var leaderless = new ArrayList<Long>();
    var behind = new ArrayList<Long>();
    for (var serving : regions.all()) {
      long region = serving.region().id();
      if (serving.standing().leader() == null) {
        leaderless.add(region);
      } else if (multiRaft.lag(region) >= BEHIND_ENTRIES) {
        behind.add(region);
      }
    }
    return new StoreCondition(multiRaft.size(), leaderless, behind, diskUsage(), flow.trouble());
  }

  /// Whether the disk under the Raft log answers within that time. Waits for it.
  public boolean awaitLog(Duration atMost) {
    return multiRaft.awaitLog(atMost);
  }

  /// How full the disk is.
  public DiskUsage diskUsage() {
    return services.disk().own();
  }

  /// How long the steps of writes take.
  public StepTimes times() {
    return multiRaft.times();
  }

  /// How many peers here rest.
  public int restingCount() {
    return multiRaft.restingCount();
  }

  /// How many Regions this store leads.
  public int leaderCount() {
    return regions.led().size();
  }

  /// How many Regions this store has a peer of.
  public int regionCount() {
    return multiRaft.size();
  }

  /// Asks every leader here to hand over to another voter; [#leaderCount] tells how far that has
  /// come.
  public void handOverLeaderships() {
    for (var serving : regions.led()) {
      long region = serving.region().id();
      prepareChange(region, () -> multiRaft.trySend(region, new TransferMessage.BeforeShutdown()));
    }
  }

  /// Stops: what was accepted is written and applied as far as it was committed; whoever still
  /// waits hears that the fate of the write is open. The engine, the log and the transport are the
  /// caller's to close.
  @Override
  public void close() {
    health.close();
    duties.close();
    liveness.close();
    absentPeerPool.close();
    multiRaft.close();
    flusher.close();
    snapshots.close();
    services.readPool().close();
    operations.registry().shutdown();
  }
}
