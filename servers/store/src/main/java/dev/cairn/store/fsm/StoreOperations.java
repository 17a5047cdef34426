package dev.cairn.store.fsm;

import dev.cairn.base.env.Loops;
import dev.cairn.multiraft.group.Group;
import dev.cairn.multiraft.group.GroupInbox;
import dev.cairn.store.corruption.DamagedRegions;
import dev.cairn.store.ingest.Ingestion;
import dev.cairn.store.inspect.RegionChecksumCache;
import dev.cairn.store.lifecycle.AbsentPeerHandler;
import dev.cairn.store.lifecycle.PeerDestroyer;
import dev.cairn.store.lifecycle.PeerRegistry;
import dev.cairn.store.lifecycle.PendingPeerCreations;
import dev.cairn.store.liveness.StoreLiveness;
import dev.cairn.store.maintenance.EngineMaintenance;
import dev.cairn.store.merge.MergedSourceCleaner;
import dev.cairn.store.message.ApplyResult;
import dev.cairn.store.message.PeerMessage;
import dev.cairn.store.peer.PeerServices;
import dev.cairn.store.recovery.UnsafeRecoveryExecutor;
import dev.cairn.store.region.LocalPeerState;
import dev.cairn.store.snapshot.SnapshotManager;
import dev.cairn.store.snapshot.SnapshotOverlapResolver;
import dev.cairn.store.split.SplitApplier;
import dev.cairn.store.split.SplitCheckWorker;
import dev.cairn.store.split.SplitPeerCreator;
import dev.cairn.store.write.WriteApplier;

/// Wires the store-wide parts of the operations, which all peers share.
public final class StoreOperations {
  final PeerServices services;
  final SnapshotManager snapshots;
  final EngineMaintenance maintenance;
  final DamagedRegions damaged;
  final Ingestion ingestion;
  final SnapshotOverlapResolver snapshotOverlaps;
  final PendingPeerCreations pendingPeers;
  final PeerDestroyer destroyer;
  final SplitCheckWorker splitCheckWorker;
  final SplitPeerCreator splitPeerCreator;
  final MergedSourceCleaner mergedSourceCleaner;
  final EntryDispatcher dispatcher;
  final AbsentPeerHandler absentPeers;
  private final PeerRegistry registry;
  private final UnsafeRecoveryExecutor unsafeRecovery;

  /// @param flusher flushes the engine; nothing long may delay it
  public StoreOperations(
      PeerServices services,
      SnapshotManager snapshots,
      EngineMaintenance maintenance,
      StoreLiveness liveness,
      RegionChecksumCache checksums,
      DamagedRegions damaged,
      Ingestion ingestion,
      Loops.Pool flusher) {
    this.services = services;
    this.snapshots = snapshots;
    this.maintenance = maintenance;
    this.damaged = damaged;
    this.ingestion = ingestion;
    this.snapshotOverlaps =
        new SnapshotOverlapResolver(
            services.regions(),
            region -> services.multiRaft().send(region, new PeerMessage.YieldToSnapshot()));
    services.regions().onPublish(_ -> snapshotOverlaps.onRangesChanged());
    services.regions().onRelease(snapshotOverlaps::onRangesChanged);
    this.pendingPeers =
        new PendingPeerCreations(
            services.clock(),
            services
                .raftstore()
                .raftBaseTickInterval()
                .multipliedBy(PeerServices.SPLIT_WAIT_TICKS));
    this.registry = new PeerRegistry(services, checksums, this::createPeer);
    this.absentPeers = new AbsentPeerHandler(services, registry, pendingPeers);
    this.destroyer = new PeerDestroyer(services, registry, pendingPeers, flusher);
    this.splitCheckWorker =
        new SplitCheckWorker(
            services.engine(), services.settings(), services.clock(), snapshots::tryRun);
    this.splitPeerCreator =
        new SplitPeerCreator(services, registry, pendingPeers, destroyer, flusher);
    this.mergedSourceCleaner = new MergedSourceCleaner(services, flusher);
    this.unsafeRecovery =
        new UnsafeRecoveryExecutor(services, liveness, pendingPeers, splitPeerCreator, flusher);
    this.dispatcher =
        new EntryDispatcher(
            new WriteApplier(services),
            ingestion.applier(),
            new SplitApplier(services, splitPeerCreator),
            checksums,
            snapshots::tryRun,
            maintenance.confChanges());
  }

  private RegionPeer createPeer(
      Group group,
      GroupInbox<PeerMessage, ApplyResult> inbox,
      LocalPeerState state,
      boolean initialized) {
    return new RegionPeer(group, inbox, state, initialized, this);
  }

  public PeerRegistry registry() {
    return registry;
  }

  public UnsafeRecoveryExecutor unsafeRecovery() {
    return unsafeRecovery;
  }
}
