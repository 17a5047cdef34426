package dev.cairn.store.fsm;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.ReadIntent;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.multiraft.apply.ApplyTask;
import dev.cairn.multiraft.group.Group;
import dev.cairn.multiraft.group.GroupInbox;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.MessageEpoch;
import dev.cairn.multiraft.transport.PeerRef;
import dev.cairn.multiraft.transport.ReceivedSnapshot;
import dev.cairn.raft.Transition;
import dev.cairn.raft.log.Entry;
import dev.cairn.raft.log.EntryKind;
import dev.cairn.raft.log.SnapshotMeta;
import dev.cairn.store.command.LogEntryCodec;
import dev.cairn.store.confchange.ConfChangeHandler;
import dev.cairn.store.heartbeat.RegionHeartbeatReporter;
import dev.cairn.store.ingest.IngestHandler;
import dev.cairn.store.lifecycle.LifecycleHandler;
import dev.cairn.store.lifecycle.PeerRegistry;
import dev.cairn.store.lifecycle.StalePeerChecker;
import dev.cairn.store.maintenance.RaftLogCompactor;
import dev.cairn.store.merge.MergeHandler;
import dev.cairn.store.merge.MergeTarget;
import dev.cairn.store.message.ApplyResult;
import dev.cairn.store.message.IngestMessage;
import dev.cairn.store.message.LifecycleMessage;
import dev.cairn.store.message.LogMessage;
import dev.cairn.store.message.MergeMessage;
import dev.cairn.store.message.PeerMessage;
import dev.cairn.store.message.ReadMessage;
import dev.cairn.store.message.SplitMessage;
import dev.cairn.store.message.TransferMessage;
import dev.cairn.store.message.WriteMessage;
import dev.cairn.store.pd.RegionScheduleCommand;
import dev.cairn.store.peer.LocalPeer;
import dev.cairn.store.peer.PeerLifecycle;
import dev.cairn.store.peer.RegionApplier;
import dev.cairn.store.read.LeaseKeeper;
import dev.cairn.store.read.ReadQueue;
import dev.cairn.store.recovery.ForceLeader;
import dev.cairn.store.region.LocalPeerState;
import dev.cairn.store.replication.ZoneCommitRule;
import dev.cairn.store.snapshot.SnapshotHandler;
import dev.cairn.store.split.SplitChecker;
import dev.cairn.store.split.SplitHandler;
import dev.cairn.store.transfer.LeaderTransfer;
import dev.cairn.store.write.WriteHandler;
import dev.cairn.store.write.WriteQueue;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Dispatches a peer's messages, ticks and Raft events to the handlers of its operations.
///
/// Thread: the peer's poller.
final class RegionPeer implements PeerRegistry.OpenPeer {
  private static final Logger log = LoggerFactory.getLogger(RegionPeer.class);

  private final Group group;
  private final LocalPeer peer;
  private final ZoneCommitRule zones;
  private final WriteQueue writeQueue;
  private final WriteHandler writes;
  private final ReadQueue reads;
  private final LeaseKeeper lease;
  private final ConfChangeHandler confChange;
  private final LeaderTransfer transfer;
  private final StalePeerChecker stalePeerChecker;
  private final LifecycleHandler lifecycle;
  private final RegionHeartbeatReporter heartbeat;
  private final SplitChecker splitChecker;
  private final SplitHandler split;
  private final MergeHandler merge;
  private final SnapshotHandler snapshot;
  private final RaftLogCompactor logCompactor;
  private final IngestHandler ingest;
  private final ForceLeader forceLeader;

  RegionPeer(
      Group group,
      GroupInbox<PeerMessage, ApplyResult> inbox,
      LocalPeerState state,
      boolean initialized,
      StoreOperations store) {
    var applier = new RegionApplier(group, inbox, state, store.dispatcher);
    this.group = group;
    this.peer = new LocalPeer(group, inbox, store.services, applier, initialized, this::onStop);
    this.zones = new ZoneCommitRule(group.id(), store.services.semiSync());
    this.writeQueue =
        new WriteQueue(
            group, store.services.multiRaft().metrics(), () -> peer.delegate().writeLoad());
    this.writes = new WriteHandler(peer, writeQueue);
    this.reads = new ReadQueue(peer);
    this.lease = new LeaseKeeper(peer);
    this.confChange = new ConfChangeHandler(peer, store.damaged);
    this.transfer = new LeaderTransfer(peer, writeQueue, reads);
    this.stalePeerChecker = new StalePeerChecker(peer);
    var mergeTarget = new MergeTarget(peer);
    this.lifecycle = new LifecycleHandler(peer, stalePeerChecker, mergeTarget, store.destroyer);
    this.splitChecker = new SplitChecker(peer, store.splitCheckWorker);
    this.heartbeat =
        new RegionHeartbeatReporter(peer, writeQueue, confChange, splitChecker::checkIfDue);
    this.split =
        new SplitHandler(
            peer, splitChecker, store.splitPeerCreator, writeQueue, heartbeat, lifecycle);
    var forMerge =
        new MergeHandler.Dependencies(
            heartbeat, splitChecker, transfer, lifecycle, store.mergedSourceCleaner);
    this.merge = new MergeHandler(peer, state.merge(), mergeTarget, forMerge);
    var forSnapshot =
        new SnapshotHandler.Dependencies(
            store.snapshots,
            store.snapshotOverlaps,
            store.pendingPeers,
            writeQueue,
            lifecycle,
            merge,
            mergeTarget);
    this.snapshot = new SnapshotHandler(peer, forSnapshot);
    this.logCompactor = new RaftLogCompactor(peer, store.maintenance, snapshot::lowestPendingIndex);
    this.ingest = new IngestHandler(peer, store.ingestion.files(), writeQueue, logCompactor);
    this.forceLeader = new ForceLeader(peer);
    group.setPolicy(new PeerRaftPolicy(peer, zones));
    peer.publish();
  }

  // Messages

  @Override
  public void onCommand(PeerMessage message) {
    switch (message) {
      case WriteMessage m -> writes.handle(m);
      case IngestMessage m -> ingest.handle(m);
      case ReadMessage m -> reads.handle(m);
      case SplitMessage m -> split.handle(m);
      case MergeMessage m -> merge.handle(m);
      case TransferMessage m -> transfer.handle(m);
      case LifecycleMessage m -> lifecycle.handle(m);
      case LogMessage m -> logCompactor.handle(m);
      case PeerMessage.Schedule(var command) -> onPdCommand(command);
      case PeerMessage.SendHeartbeat _ -> heartbeat.send();
      case PeerMessage.EnterForceLeader(var stores) -> forceLeader.enter(stores);
      case PeerMessage.YieldToSnapshot _ -> snapshot.yieldToSnapshot();
      case PeerMessage.Observe(var observer) -> writes.observe(observer);
    }
  }

  private void onPdCommand(RegionScheduleCommand command) {
    if (peer.isStopped() || !group.isLeader() || peer.region().flashback() != 0) {
      return;
    }
    writeQueue.propose();
    switch (command) {
      case RegionScheduleCommand.TransferLeader c -> transfer.transfer(c.target());
      case RegionScheduleCommand.ConfChange c -> confChange.propose(c);
      case RegionScheduleCommand.Merge c -> merge.onPdCommand(c);
      case RegionScheduleCommand.Split c -> split.onPdCommand(c);
    }
  }

  @Override
  public void onTurnEnd() {
    if (!peer.isStopped()) {
      writeQueue.endTurn();
      reads.endTurn();
      confirmConfChange();
    }
  }

  private void confirmConfChange() {
    if (confChange.tryConfirm()) {
      heartbeat.send();
    }
  }

  @Override
  public void onTick() {
    if (peer.isStopped()) {
      return;
    }
    snapshot.tick();
    reads.failTimedOut();
    merge.tick();
    if (group.isLeader()) {
      zones.tick(peer.region(), peer.services().raftstore().raftBaseTickInterval());
    }
    logCompactor.tick();
    heartbeat.tick();
    if (group.isLeader() && !peer.isMergeSource()) {
      forceLeader.demoteFailedVoters();
      splitChecker.tick();
    }
    stalePeerChecker.tick();
  }

  // Raft

  @Override
  public boolean admits(GroupMessage message) {
    if (peer.isStopped()) {
      return false;
    }
    if (peer.region().peer(message.from().id()) != null) {
      heartbeat.onPeerMessage(message.from().id());
    }
    return stalePeerChecker.checkMessage(message, confChange.isUnconfirmed())
        && ingest.admits(message);
  }

  @Override
  public void onRoleChanged(Transition transition) {
    zones.reset();
    if (!group.isLeader()) {
      onNotLeader(transition.cause());
    } else if (lease.onLeader()) {
      heartbeat.resetPeerTimers();
      confChange.onLeaderChange();
    }
    log.atInfo()
        .addKeyValue("region", group.id())
        .addKeyValue("peer", group.self().id())
        .addKeyValue("term", transition.term())
        .addKeyValue("role", transition.role())
        .addKeyValue("leader", transition.leader())
        .addKeyValue("cause", transition.cause())
        .log("raft role, term or leader changed");
    peer.publish();
    heartbeat.send();
    if (transition.cause() == Transition.Cause.REMOVED && peer.isRemoved()) {
      // As a message, so that the rest of this Raft output is handled first.
      peer.send(new LifecycleMessage.RemovedSelf());
    }
  }

  private void onNotLeader(Transition.Cause cause) {
    // First: failing a write releases its in-memory locks, which no lease read may take as final.
    lease.onNotLeader();
    if (cause == Transition.Cause.QUORUM_SILENT) {
      // Nor may a read in progress: the proposed writes fail as undetermined and can still commit.
      peer.invalidateReads();
    }
    split.failPending(new RegionError.StaleCommand());
    writeQueue.onNotLeader(cause);
    confChange.onLeaderChange();
  }

  @Override
  public void onQuorumResponse(long sentAtNanos) {
    lease.onQuorumResponse(sentAtNanos);
  }

  @Override
  public int leaseMillis() {
    return peer.lease().lengthMillis();
  }

  @Override
  public @Nullable PeerRef peer(long id) {
    var member = peer.region().peer(id);
    return member == null ? null : toRef(member);
  }

  @Override
  public List<PeerRef> otherPeers() {
    return peer.region().peers().stream()
        .filter(member -> member.id() != group.self().id())
        .map(RegionPeer::toRef)
        .toList();
  }

  private static PeerRef toRef(Peer member) {
    return new PeerRef(member.id(), member.store(), member.isLearner());
  }

  @Override
  public MessageEpoch stamp() {
    return peer.stamp();
  }

  @Override
  public KeyRange keyRange() {
    return peer.region().range();
  }

  // Apply

  @Override
  public ApplyTask onCommitted(List<Entry> entries) {
    splitChecker.onCommitted(entries);
    var works = new ArrayList<RegionApplier.Work>(entries.size());
    for (var entry : entries) {
      works.add(new RegionApplier.Work(entry, writeQueue.onCommitted(entry.index(), entry.term())));
    }
    return peer.applyTask(works);
  }

  @Override
  public boolean isDeferrable(Entry entry) {
    return entry.kind() == EntryKind.NORMAL && LogEntryCodec.isWrites(entry.data());
  }

  @Override
  public void onApplyResult(ApplyResult result) {
    switch (result) {
      case ApplyResult.ConfChanged changed -> {
        confChange.onApplied(changed);
        confirmConfChange();
      }
      case ApplyResult.ConfChangeRejected _ -> {
        confChange.onRejected();
        confirmConfChange();
      }
      case ApplyResult.SplitRejected rejected -> split.onRejected(rejected);
      case ApplyResult.MergeRolledBack(var state) -> merge.onRolledBack(state);
      case ApplyResult.Compacted(var index) -> {
        merge.onLogCompacted(index);
        logCompactor.onCompactApplied(index);
      }
    }
  }

  @Override
  public void onAppliedIndexAdvanced(long index) {
    reads.serve(index);
    snapshot.onApplyProgress();
    merge.onApplyProgress();
    lifecycle.onApplyProgress();
    if (!reads.isEmpty()) {
      group.watchApplied();
    }
  }

  // Read index

  @Override
  public @Nullable ReadIntent readIntent(long id) {
    return reads.intent(id);
  }

  @Override
  public void onReadIndexReady(long id, long index) {
    reads.onReadIndex(id, index);
  }

  @Override
  public void onReadIndexDropped(long id) {
    reads.onDropped(id, new RegionError.NotLeader(group.id(), peer.region().peer(group.leader())));
  }

  // Snapshots

  @Override
  public void onSnapshotRequested(long peerId) {
    var to = peer(peerId);
    if (to != null) {
      snapshot.send(to);
    }
  }

  @Override
  public boolean acceptsSnapshot(ReceivedSnapshot files) {
    return snapshot.tryAccept(files);
  }

  @Override
  public ApplyTask installSnapshot(SnapshotMeta meta, ReceivedSnapshot files) {
    return snapshot.install(meta, files);
  }

  @Override
  public void onSnapshotInstalled(SnapshotMeta meta) {
    snapshot.onInstalled(meta);
  }

  @Override
  public void discardSnapshot(ReceivedSnapshot files) {
    snapshot.discard(files);
  }

  // Hibernation

  @Override
  public boolean isIdle() {
    return peer.isInitialized()
        && peer.lifecycle() instanceof PeerLifecycle.Running
        && reads.isEmpty()
        && !peer.isApplying()
        && !peer.isRemoved()
        && !merge.isInProgress()
        && (!group.isLeader()
            || (!confChange.isUnconfirmed()
                && splitChecker.isSizeKnown()
                && heartbeat.isUpToDate()));
  }

  @Override
  public boolean preventsHibernation(PeerMessage message) {
    return switch (message) {
      case PeerMessage.SendHeartbeat _,
          LifecycleMessage.CheckStale _,
          LifecycleMessage.CheckStalled _,
          LifecycleMessage.DataReleased _,
          SplitMessage.Checked _,
          LogMessage.OverLimit _,
          LogMessage.Aged _,
          LogMessage.DurablyApplied _ ->
          false;
      default -> true;
    };
  }

  @Override
  public void onWakeUp() {
    heartbeat.resetPeerTimers();
  }

  // Stopping

  private void onStop(RegionError readError) {
    zones.reset();
    writeQueue.abandon("the peer was removed or merged");
    split.failPending(new RegionError.StaleCommand());
    reads.failAll(readError);
  }

  /// Reads end first: one that missed an undetermined write would imply that it did not commit.
  @Override
  public void onShutdown() {
    peer.disableReads();
    writeQueue.abandon("the store is stopping");
    split.failPending(new RegionError.Undetermined("the store is stopping"));
    reads.failAll(new RegionError.NotLeader(group.id(), null));
  }
}
