package dev.cairn.store;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loops;
import dev.cairn.engine.Engine;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.engine.replicated.DiskUsage;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.ReadFrom;
import dev.cairn.engine.replicated.ReadGuard;
import dev.cairn.engine.replicated.ReadIntent;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteListener;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.multiraft.MultiRaft;
import dev.cairn.multiraft.group.GroupMail;
import dev.cairn.multiraft.measure.StepTimes;
import dev.cairn.multiraft.transport.Inbound;
import dev.cairn.multiraft.transport.StoreStatus;
import dev.cairn.multiraft.transport.Transport;
import dev.cairn.store.command.LogEntryCodec;
import dev.cairn.store.command.WriteCodec;
import dev.cairn.store.disk.DiskRoom;
import dev.cairn.store.flow.FlowControl;
import dev.cairn.store.health.RemoteStores;
import dev.cairn.store.health.StoreHealth;
import dev.cairn.store.inspect.Checksums;
import dev.cairn.store.peer.BeforeChange;
import dev.cairn.store.peer.PeerCommand;
import dev.cairn.store.peer.PeerHost;
import dev.cairn.store.peer.PeerServices;
import dev.cairn.store.peer.SplitOutcome;
import dev.cairn.store.peer.WriteRequest;
import dev.cairn.store.read.Serving;
import dev.cairn.store.region.StoreSafePoints;
import dev.cairn.store.replication.SemiSync;
import dev.cairn.store.report.Placement;
import dev.cairn.store.report.RescueOrder;
import dev.cairn.store.report.StoreCondition;
import dev.cairn.store.snapshot.SnapshotBuilder;
import dev.cairn.store.snapshot.SnapshotInstaller;
import dev.cairn.store.snapshot.SnapshotTraffic;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A store: the peers of many Regions, and the door at which requests for them arrive.
///
/// A request is checked at the door against what the peer has published, on the thread on which it
/// came. A read under a lease is granted there and then; everything else goes into the peer's
/// mailbox.
///
/// The first failure of anything that the state rests on is kept; from then on the store serves
/// nothing.
///
/// Thread-safe, except [#start] and [#close].
public final class Store implements ReplicatedKv, AutoCloseable {
  private static final Logger logger = LoggerFactory.getLogger(Store.class);
  private static final String SNAPSHOTS = "snap";
  private static final int SNAPSHOT_THREADS = 2;
  private static final int SNAPSHOT_QUEUE_MAX = 4096;
  private static final int ABSENT_PEER_QUEUE_MAX = 4096;
  private static final long BUSY_BACKOFF_MILLIS = 50;
  private static final int ALIVE_TICKS = 2;
  private static final int SILENT_TICKS = 12;

  /// A peer that lags this far behind gets no leadership from TiKV either.
  private static final int BEHIND_ENTRIES = 128;

  private final long id;
  private final Env env;
  private final StoreConfig config;
  private final RegionMap regions = new RegionMap();
  private final DiskRoom disk;
  private final StoreSafePoints safePoints;
  private final FlowControl flow;
  private final MultiRaft multiRaft;
  private final SnapshotInstaller installer;
  private final SnapshotTraffic snapshots;
  private final Loops.Pool flusher;
  private final Loops.Pool readPool;
  private final ReplicaReads replicaReads;
  private final Peers peers;
  private final Vigil vigil;
  private final Silence silence;
  private final Rescue rescue;
  private final Inspection inspection;
  private final Duties duties;
  private final StoreHealth health;
  private final SemiSync semiSync;
  private final LeaderEvictor evictor;
  private final Loops.Pool absentPeerPool;
  private final Placement placement;
  private final Transport transport;
  private final Consumer<Throwable> onFatal;
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
  private volatile BeforeChange beforeChange = BeforeChange.NOTHING;

  /// What a store is made of.
  ///
  /// @param id the store's id, see [dev.cairn.store.life.Bootstrap]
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

  /// A store that does nothing yet.
  public Store(Parts given, StoreConfig config) throws IOException {
    this.id = given.id();
    this.env = given.env();
    this.config = config;
    var remotes = new RemoteStores(env.clock(), Duration.ofNanos(patience().toNanos() / 2));
    this.health = new StoreHealth(id, env, config.disks(), remotes, this::fail);
    this.semiSync = new SemiSync(id, config.semiSync(), remotes);
    var parts = given.monitoredBy(health);
    this.onFatal = parts.onFatal();
    this.placement = parts.placement();
    this.transport = parts.transport();
    this.disk = new DiskRoom(id, config.reserveBytes());
    this.safePoints = new StoreSafePoints(parts.engine());
    this.flow = new FlowControl(config.flow(), env.dice());
    String name = "store-" + id;
    this.multiRaft =
        new MultiRaft(
            name, env, config.multiRaft(), parts.engine(), parts.log(), transport, this::fail);
    this.evictor = new LeaderEvictor(health, regions, multiRaft);
    var incoming = config.dataDir().resolve(SNAPSHOTS).resolve("apply");
    this.installer = new SnapshotInstaller(parts.engine(), env.disk(), incoming);
    this.snapshots = snapshots(parts, config, installer);
    this.flusher = env.loops().pool(name + "-flush", 1, SNAPSHOT_QUEUE_MAX, this::fail);
    this.readPool =
        env.loops().pool(name + "-read", config.readThreads(), config.readQueueMax(), this::fail);
    this.absentPeerPool =
        env.loops().pool(name + "-peer-create", 1, ABSENT_PEER_QUEUE_MAX, this::fail);
    this.silence = new Silence(id);
    this.vigil = vigil(parts, config);
    var checksums = new Checksums(parts.engine());
    this.inspection = new Inspection(parts.engine(), parts.log(), regions, checksums);
    var groups = new ReplicaReads.Groups(multiRaft::isResting, multiRaft::committed);
    this.replicaReads = new ReplicaReads(id, regions, transport, disk, env.clock(), groups);
    this.peers =
        new Peers(
            new Peers.Parts(
                id,
                parts.engine(),
                parts.log(),
                parts.transport(),
                multiRaft,
                snapshots,
                flusher,
                absentPeerPool,
                regions,
                vigil,
                evictor,
                checksums,
                disk,
                replicaReads,
                config.backlogBytesMax()),
            host -> peerServices(parts, host));
    this.rescue = new Rescue(id, parts.engine(), multiRaft, peers, flusher);
    this.duties = duties(parts);
  }

  private Duties duties(Parts parts) {
    var heartbeats = new StoreHeartbeats(parts, config.storeHeartbeat(), multiRaft, snapshots);
    health.onSample(heartbeats::onSample);
    var loads = new LoadSplits(env, regions, multiRaft, config.load());
    var rooms = new Duties.Rooms(heartbeats, disk, flow, loads, peers::reclaim, peers::shortenLogs);
    return new Duties(parts, config, rooms, env.loops().open("store-" + id + "-duty", this::fail));
  }

  private PeerServices peerServices(Parts parts, PeerHost host) {
    return new PeerServices(
        config.peer(),
        env.clock(),
        parts.engine(),
        parts.log(),
        parts.placement(),
        readPool,
        host,
        multiRaft.times(),
        this::prepareChange,
        safePoints,
        health,
        semiSync);
  }

  private SnapshotTraffic snapshots(Parts parts, StoreConfig config, SnapshotInstaller putsThemIn)
      throws IOException {
    var disk = parts.env().disk();
    String threads = "store-" + parts.id() + "-snap";
    return new SnapshotTraffic(
        new SnapshotBuilder(parts.engine(), disk),
        putsThemIn,
        parts.transport(),
        disk,
        config.dataDir().resolve(SNAPSHOTS),
        config.snapshotSendsMax(),
        parts.env().loops().pool(threads, SNAPSHOT_THREADS, SNAPSHOT_QUEUE_MAX, this::fail));
  }

  private Vigil vigil(Parts parts, StoreConfig config) {
    var tick = config.multiRaft().tick();
    return new Vigil(
        parts.id(),
        parts.env().clock(),
        parts.env().loops().open("store-" + parts.id() + "-vigil", this::fail),
        regions,
        parts.transport(),
        new Vigil.Pace(
            Duration.ofNanos(tick.toNanos() * ALIVE_TICKS),
            patience(),
            config.peer().regionHeartbeat(),
            config.flush()),
        new Sleepers());
  }

  /// How long a store may be silent before it is taken for dead.
  private Duration patience() {
    var multi = config.multiRaft();
    int ticks = Math.max(SILENT_TICKS, multi.raft().electionTicks() + 2);
    return Duration.ofNanos(multi.tick().toNanos() * ticks);
  }

  /// The store's id.
  public long id() {
    return id;
  }

  /// Where messages from other stores go.
  public Inbound inbound() {
    return peers.inbound();
  }

  /// Who is to be asked from now on before a Region changes as planned.
  public void beforeChanges(BeforeChange settler) {
    beforeChange = settler;
  }

  /// Opens the peers and lets time pass for them.
  public void start() throws IOException {
    peers.openAll(installer);
    placement.onOrder(
        new PdOrderHandler(
            id, regions, multiRaft, this::prepareChange, this::onRescue, this::fail));
    multiRaft.start();
    duties.start();
    vigil.start();
    health.onSample(evictor::onSample);
    health.onSample(vigil::onSample);
    health.start();
  }

  /// Skipped on a hung disk, where writing out the in-memory locks would never finish.
  private void prepareChange(long region, Runnable change) {
    (health.state().hung() ? BeforeChange.NOTHING : beforeChange).prepare(region, change);
  }

  private void onRescue(RescueOrder order) {
    rescue.carryOut(order);
    duties.reportPeersSoon(inspection::peers);
  }

  private final class Sleepers implements Vigil.Sleepers {
    @Override
    public StoreStatus ownStatus() {
      var state = health.state();
      return new StoreStatus(state.latencyMillis(), state.hung(), semiSync.config().zone());
    }

    /// A hung store may be unable to hand over, and hibernated followers would never notice.
    @Override
    public void onStatus(long store, StoreStatus status) {
      if (!health.remotes().update(store, status).diskHung() && status.diskHung()) {
        wakeRegionsOn(store);
      }
    }

    private void wakeRegionsOn(long store) {
      var mail = new GroupMail.StoreSilent(store, () -> vigil.isSilent(store));
      for (var serving : regions.all()) {
        if (serving.region().peerOn(store) != null) {
          multiRaft.post(serving.region().id(), mail);
        }
      }
    }

    @Override
    public void wakeOn(long dead) {
      wakeRegionsOn(dead);
      silence.begins(dead, Instant.ofEpochMilli(env.clock().wallMillis()).minus(patience()));
      transport.locate(dead, address -> silence.found(dead, address));
      silence.tell(regions.all());
    }

    @Override
    public void back(long store) {
      silence.ends(store);
      silence.tell(regions.all());
    }

    @Override
    public void report(long region) {
      multiRaft.tell(region, new PeerCommand.Report());
    }

    @Override
    public void check(long region) {
      multiRaft.tell(region, new PeerCommand.CheckWithLeader());
    }

    @Override
    public void flush() {
      peers.requestFlush();
    }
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
    var refusal = refuseWrite(context, command, done);
    if (refusal != null) {
      done.accept(new WriteOutcome.Refused(refusal));
    }
  }

  private @Nullable RegionError refuseWrite(
      RegionContext context, WriteCommand command, WriteListener done) {
    var serving = regions.get(context.region());
    var refusal = refuse(context, serving);
    if (refusal != null || serving == null) {
      return refusal;
    }
    if (!serving.standing().leads()) {
      return new RegionError.NotLeader(context.region(), serving.standing().leader());
    }
    var region = serving.region();
    byte[] outside = WriteCodec.firstKeyOutside(command, region);
    if (outside != null) {
      return serving.refuseKey(outside);
    }
    var full = disk.refuse(region, fullest(context, command));
    if (full != null) {
      return full;
    }
    var slow = refuseWhileBehind();
    if (slow != null) {
      return slow;
    }
    byte[] encoded = WriteCodec.encode(command, region);
    long size = LogEntryCodec.writesSize(1, encoded.length);
    if (size > config.peer().entryBytesMax()) {
      return new RegionError.EntryTooLarge(region.id(), size, config.peer().entryBytesMax());
    }
    var request =
        new WriteRequest(
            region.epoch().version(), context.readTerm(), encoded, context.stages(), done);
    if (!multiRaft.tell(region.id(), new PeerCommand.Write(request))) {
      return busy();
    }
    disk.accepted(encoded.length);
    return null;
  }

  private @Nullable RegionError refuseWhileBehind() {
    long backlog = multiRaft.backlogBytes();
    return backlog > config.backlogBytesMax()
        ? new RegionError.ServerBusy(
            backlog + " bytes wait to be written or applied on this store", BUSY_BACKOFF_MILLIS)
        : flow.refuse();
  }

  private static DiskUsage fullest(RegionContext context, WriteCommand command) {
    return command.addsData()
        ? context.diskAtMost()
        : context.diskAtMost().max(DiskUsage.ALMOST_FULL);
  }

  @Override
  public void read(RegionContext context, Consumer<ReadOutcome> asker) {
    Consumer<ReadOutcome> ready =
        outcome ->
            asker.accept(
                outcome instanceof ReadOutcome.Granted(Serving now) ? now.grant(context) : outcome);
    var serving = regions.get(context.region());
    var refusal = refuse(context, serving);
    if (refusal == null && serving != null) {
      refusal =
          switch (context.from()) {
            case ReadFrom.Leader _ -> readNewest(serving, null, ready);
            case ReadFrom.AnyReplica(var intent) -> readNewest(serving, intent, ready);
            case ReadFrom.Past(var timestamp) -> readPast(serving, timestamp, ready);
          };
    }
    if (refusal != null) {
      ready.accept(new ReadOutcome.Refused(refusal));
    }
  }

  private @Nullable RegionError readNewest(
      Serving serving, @Nullable ReadIntent intent, Consumer<ReadOutcome> ready) {
    if (holdsLease(serving)) {
      ready.accept(new ReadOutcome.Granted(serving));
      return null;
    }
    var read = new PeerCommand.Read(serving.region().epoch().version(), intent, ready);
    return multiRaft.tell(serving.region().id(), read) ? null : busy();
  }

  private static @Nullable RegionError readPast(
      Serving serving, long timestamp, Consumer<ReadOutcome> ready) {
    var unknown = serving.refusePast(timestamp);
    if (unknown == null) {
      ready.accept(new ReadOutcome.Granted(serving));
    }
    return unknown;
  }

  /// Divides a Region at keys that lie inside it and ascend. `done` is called once: on the caller's
  /// thread if the wish is refused at the door, else on a thread of the store's.
  public void split(RegionContext context, List<Key> keys, Consumer<SplitOutcome> done) {
    var serving = regions.get(context.region());
    var refusal = refuse(context, serving);
    if (refusal == null && serving != null) {
      var wish = new PeerCommand.Split(serving.region().epoch().version(), keys, done);
      refusal = multiRaft.tell(context.region(), wish) ? null : busy();
    }
    if (refusal != null) {
      done.accept(new SplitOutcome.Refused(refusal));
    }
  }

  /// Lets all peers of a Region that is led here take a checksum of their data at the same place of
  /// the log; [Inspection#checksums] tells it on each store once it is counted. `done` hears when
  /// that place is applied here, or why it will not be.
  public void takeChecksum(long region, WriteListener done) {
    var serving = regions.get(region);
    var epoch = serving == null ? new Epoch(0, 0) : serving.region().epoch();
    var refusal = refuse(new RegionContext(region, id, 0, epoch, 0, false), serving);
    if (refusal == null) {
      refusal = multiRaft.tell(region, new PeerCommand.Checksum(done)) ? null : busy();
    }
    if (refusal != null) {
      done.accept(new WriteOutcome.Refused(refusal));
    }
  }

  /// The GC safe points, below which transactional requests are refused.
  public StoreSafePoints safePoints() {
    return safePoints;
  }

  /// What tools may know.
  public Inspection inspection() {
    return inspection;
  }

  /// Deletes what this store has of a range, in all Regions and below Raft; nobody may use those
  /// keys again. `done` hears null when it is durably gone, else why nothing was done; on a thread
  /// of the store's, or on the caller's if it is refused.
  public void destroyRange(KeyRange range, Consumer<@Nullable RegionError> done) {
    if (failure.get() != null) {
      done.accept(stopped());
    } else if (!peers.destroy(range, () -> done.accept(null))) {
      done.accept(
          new RegionError.ServerBusy("too much waits for the snapshot pool", BUSY_BACKOFF_MILLIS));
    }
  }

  private RegionError stopped() {
    return new RegionError.ServerBusy("store " + id + " has stopped after a failure", 1000);
  }

  private boolean holdsLease(Serving serving) {
    return serving.standing().leads() && serving.leaseHolds(env.clock().monotonicNanos());
  }

  /// Whether this store would answer reads of a Region at this moment without asking anybody.
  /// Thread-safe.
  public boolean holdsLease(long region) {
    var serving = regions.get(region);
    return failure.get() == null && serving != null && holdsLease(serving);
  }

  private @Nullable RegionError refuse(RegionContext context, @Nullable Serving serving) {
    if (context.store() != 0 && context.store() != id) {
      return new RegionError.StoreNotMatch(context.store(), id);
    }
    if (failure.get() != null) {
      return stopped();
    }
    if (serving == null) {
      return new RegionError.RegionNotFound(context.region());
    }
    var redirect = evictor.redirect(serving);
    var refusal = redirect == null ? serving.refuse(context) : redirect;
    if (refusal instanceof RegionError.EpochNotMatch) {
      return new RegionError.EpochNotMatch(regions.around(serving.region()));
    }
    boolean nobodyLeads = refusal instanceof RegionError.NotLeader(_, var leader) && leader == null;
    var explained = nobodyLeads ? silence.explain(serving.region()) : null;
    return explained == null ? refusal : explained;
  }

  @Override
  public @Nullable RegionError redirect(long region) {
    var serving = health.state().isDegraded() ? regions.get(region) : null;
    return serving == null ? null : evictor.redirect(serving);
  }

  /// The health of the disks.
  public StoreHealth health() {
    return health;
  }

  /// The state of semi-synchronous replication.
  public SemiSync semiSync() {
    return semiSync;
  }

  private static RegionError busy() {
    return new RegionError.ServerBusy(
        "too many requests wait for this region", BUSY_BACKOFF_MILLIS);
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
    return new StoreCondition(multiRaft.size(), leaderless, behind, disk.own(), flow.trouble());
  }

  /// Whether the disk under the Raft log answers within that time. Waits for it.
  public boolean awaitLog(Duration atMost) {
    return multiRaft.awaitLog(atMost);
  }

  /// How full the disk is.
  public DiskUsage diskUsage() {
    return disk.own();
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
      prepareChange(region, () -> multiRaft.tell(region, new PeerCommand.StepAside()));
    }
  }

  /// Stops: what was accepted is written and applied as far as it was committed; whoever still
  /// waits hears that the fate of the write is open. The engine, the log and the transport are the
  /// caller's to close.
  @Override
  public void close() {
    health.close();
    duties.close();
    vigil.close();
    absentPeerPool.close();
    multiRaft.close();
    flusher.close();
    snapshots.close();
    readPool.close();
    peers.abandonAll();
  }
}
