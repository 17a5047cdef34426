package dev.cairn.store;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loop;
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
import dev.cairn.store.corruption.DamagedRegions;
import dev.cairn.store.health.StoreHealth;
import dev.cairn.store.heartbeat.StoreHeartbeatReporter;
import dev.cairn.store.maintenance.ReplicatedDestruction;
import dev.cairn.store.message.ApplyObserver;
import dev.cairn.store.message.ApplyResult;
import dev.cairn.store.message.PeerMessage;
import dev.cairn.store.message.RegionObserver;
import dev.cairn.store.message.SplitOutcome;
import dev.cairn.store.message.TransferMessage;
import dev.cairn.store.pd.PdGateway;
import dev.cairn.store.pd.StoreReadinessState;
import dev.cairn.store.peer.PeerServices;
import dev.cairn.store.peer.PreAdminHook;
import dev.cairn.store.peer.RegionMap;
import dev.cairn.store.region.StoreSafePoints;
import dev.cairn.store.replication.SemiSync;
import dev.cairn.store.tracking.WriteTrackers;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The entry point of a store, which runs the peers of many Regions. It passes each call to one of
/// the `StoreComponents`.
///
/// The first fatal error is kept; from then on the store serves nothing.
///
/// Thread-safe, except [#start] and [#close].
public final class Store implements ReplicatedKv, AutoCloseable {
  private final StoreComponents components;
  private final PeerServices services;
  private final RegionMap regions;
  private final MultiRaft<PeerMessage, ApplyResult> multiRaft;
  private final RaftKv kv;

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
      Consumer<Throwable> onFatal) {}

  /// Creates the components; no peer is open until [#start].
  public Store(Dependencies dependencies, StoreConfig config) throws IOException {
    this.components = new StoreComponents(dependencies, config);
    this.services = components.services;
    this.regions = components.regions;
    this.multiRaft = components.multiRaft;
    this.kv = components.kv;
  }

  public long id() {
    return services.store();
  }

  /// The receiver of messages from other stores.
  public TransportListener inbound() {
    return components.router;
  }

  /// Sets the hook that runs before a split, a merge or a planned leader transfer.
  public void setPreAdminHook(PreAdminHook hook) {
    components.setPreAdminHook(hook);
  }

  /// Opens the stored peers and starts ticking them.
  public void start() throws IOException {
    components.start();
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
    if (components.hasFailed() || !multiRaft.send(region, new PeerMessage.Observe(observer))) {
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
    return components.inspection;
  }

  /// Deletes the data in a range, which must have an end, from every Region that has a replica
  /// here. `callback` receives null once these replicas have none left. After any error except
  /// [RegionError.Undetermined], nothing was done.
  public void destroyRange(KeyRange range, Consumer<@Nullable RegionError> callback) {
    var stopped = kv.checkRunning();
    if (stopped != null) {
      callback.accept(stopped);
    } else {
      new ReplicatedDestruction(
              services, components.maintenance, components.livenessLoop, range, callback)
          .run();
    }
  }

  /// Returns a test of whether [#destroyRange] has bypassed Raft at some time since this call. That
  /// removes files from open snapshots, one column family after another.
  public BooleanSupplier trackDestructions() {
    return components.maintenance.trackDestructions();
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
    return components.health;
  }

  /// The Regions that overlap corrupt data files.
  public DamagedRegions corruption() {
    return components.damaged;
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
    components.replicaReads.setGuard(guard);
  }

  /// Publishes the resolved ts of Regions returned by [#leaderRegions]: nothing more commits at or
  /// below it, so all replicas can serve stale reads up to it. Call it periodically, from one
  /// thread.
  public void publishResolvedTs(Map<RegionView, Long> resolved) {
    components.replicaReads.publishResolvedTs(resolved);
  }

  /// The minimum of `leaderResolvedTs` and the safe ts of the Regions led elsewhere. Values of 0
  /// (unknown) are ignored.
  public long minSafeTs(long leaderResolvedTs) {
    return components.replicaReads.minSafeTs(leaderResolvedTs);
  }

  /// The lowest safe ts of all replicas here: 0 if one is unknown, 2^64-1 if there are none.
  public long replicaSafeTs() {
    return components.replicaReads.replicaSafeTs();
  }

  /// The term in which this store leads the first Region of the key space, or 0 if it does not.
  public long termOfFirstRegion() {
    var first = regions.first();
    return first != null && first.role().isLeader() ? first.term() : 0;
  }

  /// Summarizes the store's health. Scans all Regions.
  public StoreReadinessState condition() {
    return components.condition();
  }

  /// The writes that flow control has rejected for this store's compaction debt.
  public long writesRejectedForOwnDebt() {
    return components.flow.rejectedWrites();
  }

  /// The writes that flow control has rejected for the compaction debt of followers.
  public long writesRejectedForFollowerDebt() {
    return components.followerFlow.pacer().rejectedWrites();
  }

  /// Waits for a round trip through the Raft log writer. Returns false on timeout.
  public boolean awaitLog(Duration timeout) {
    return multiRaft.awaitLog(timeout);
  }

  /// Why flow control is rejecting writes, or empty.
  public String throttleReason() {
    return components.flow.throttleReason();
  }

  /// Whether flow control delays writes for this store's compactions.
  public boolean hasCompactionDebt() {
    return components.flow.debtPercent() > 0;
  }

  public DiskUsage diskUsage() {
    return services.disk().localUsage();
  }

  /// The disk space as last measured, which is also what PD is told.
  public StoreHeartbeatReporter.Space space() {
    return components.ticker.space();
  }

  /// The metrics of the Raft groups.
  public RaftstoreMetrics metrics() {
    return multiRaft.metrics();
  }

  /// The size of the files that [#ingest] has added to this store's replicas since its start.
  public long ingestedBytes() {
    return components.ingestion.applier().ingestedBytes();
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
    components.health.markStopping();
    components.liveness.announceStatus();
  }

  /// Starts transferring every leadership to another voter; [#leaderCount] shows the progress. A
  /// transfer that is already running continues.
  public void transferAllLeaders() {
    for (var delegate : regions.leaders()) {
      long region = delegate.region().id();
      components.runPreAdminHook(
          region, () -> multiRaft.trySend(region, new TransferMessage.BeforeShutdown()));
    }
  }

  /// Persists accepted writes and applies the committed ones; pending writes fail as undetermined.
  /// The caller closes the engine, the log and the transport.
  @Override
  public void close() {
    components.close();
  }
}
