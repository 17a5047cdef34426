package dev.cairn.store.merge;

import dev.cairn.base.error.Invariant;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Region;
import dev.cairn.multiraft.group.Group;
import dev.cairn.multiraft.transport.MessageEpoch;
import dev.cairn.store.heartbeat.RegionHeartbeatReporter;
import dev.cairn.store.lifecycle.LifecycleHandler;
import dev.cairn.store.message.MergeMessage;
import dev.cairn.store.pd.RegionScheduleCommand;
import dev.cairn.store.peer.LocalPeer;
import dev.cairn.store.peer.PeerLifecycle;
import dev.cairn.store.peer.PeerServices;
import dev.cairn.store.region.LocalPeerState;
import dev.cairn.store.region.MergeState;
import dev.cairn.store.split.SplitChecker;
import dev.cairn.store.transfer.LeaderTransfer;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Handles a peer's merge messages, as source or as target, and acts on applied merge entries.
///
/// Thread: the peer's poller.

public final class MergeHandler {
  private static final Logger log = LoggerFactory.getLogger(MergeHandler.class);

  private final LocalPeer peer;
  private final Group group;
  private final PeerServices services;
  private final MergeSource source;
  private final MergeTarget target;
  private final Dependencies deps;

  /// The target's request, until this source has answered it.
  private MergeMessage.@Nullable CatchUpLogs catchUp;

  /// Whether this source has caught up and stopped, after which the merge cannot be rolled back.
  private boolean caughtUp;

  /// The other operations that a merge involves.
  public record Dependencies(
      RegionHeartbeatReporter heartbeat,
      SplitChecker splitChecker,
      LeaderTransfer transfer,
      LifecycleHandler lifecycle,
      MergedSourceCleaner cleaner) {}

  /// @param merge the stored state of a pending merge of this Region into another
  public MergeHandler(
      LocalPeer peer, @Nullable MergeState merge, MergeTarget target, Dependencies deps) {
    this.peer = peer;
    this.group = peer.group();
    this.services = peer.services();
    this.source = new MergeSource(peer, merge);
    this.target = target;
    this.deps = deps;
    peer.setMergeTarget(source.targetId());
  }

  public void handle(MergeMessage message) {
    switch (message) {
      case MergeMessage.Prepared prepared -> onPrepared(prepared);
      case MergeMessage.ProposeCommit(var commit) -> target.proposeCommit(commit);
      case MergeMessage.AwaitSource await -> target.awaitSource(await);
      case MergeMessage.CatchUpLogs request -> onCatchUpLogs(request);
      case MergeMessage.SourceStopped(var state) -> target.onSourceStopped(state);
      case MergeMessage.Committed committed -> onCommitted(committed);
      case MergeMessage.MergedElsewhere merged -> onMergedElsewhere(merged);
      case MergeMessage.MergedTargetFromPd response -> onMergedTargetFromPd(response);
      case MergeMessage.PendingTargetFromPd(var region) -> onPendingTargetFromPd(region);
    }
  }

  public void onPdCommand(RegionScheduleCommand.Merge command) {
    if (!peer.isMergeSource()) {
      source.propose(command, peer.region());
    }
  }

  /// Whether this peer is a merge source, or a target that waits for its source.
  public boolean isInProgress() {
    return peer.isMergeSource() || target.isWaiting();
  }

  /// Records that some peer's log may lack the entries up to `index`.
  public void onLogCompacted(long index) {
    source.onLogCompacted(index);
  }

  /// Retries the current step of a pending merge.
  public void tick() {
    source.advance(peer.region());
    target.notifySource();
    stopIfCaughtUp();
  }

  private void onPrepared(MergeMessage.Prepared prepared) {
    peer.setRegion(prepared.state().region());
    source.onPrepared(Invariant.present(prepared.state().merge(), "state of the prepared merge"));
    peer.setMergeTarget(source.targetId());
    peer.invalidateReads();
    log.atInfo()
        .addKeyValue("region", group.id())
        .addKeyValue("target", source.targetId())
        .log("region merge prepared");
    publishAndResume(prepared.index());
    if (!peer.isStopped()) {
      source.advance(peer.region());
      stopIfCaughtUp();
    }
  }

  private void publishAndResume(long index) {
    peer.publish();
    peer.resumeApply(index);
    if (group.isLeader() && !peer.isStopped()) {
      group.broadcastCommit();
      deps.heartbeat().send();
    }
    deps.lifecycle().onApplyProgress();
  }

  public void onRolledBack(LocalPeerState state) {
    Invariant.check(!caughtUp, "merge rolled back after its source was handed to the target");
    peer.setRegion(state.region());
    source.onRolledBack();
    peer.setMergeTarget(0);
    catchUp = null;
    log.atInfo().addKeyValue("region", group.id()).log("region merge rolled back");
    peer.publish();
    deps.heartbeat().send();
  }

  private void onPendingTargetFromPd(Optional<Region> region) {
    var nextLeader = source.onTargetFromPd(peer.region(), region);
    if (nextLeader != null) {
      deps.transfer().transfer(nextLeader);
    }
  }

  /// Appends the entries of the source's log that this peer lacks, from the target's commit.
  private void onCatchUpLogs(MergeMessage.CatchUpLogs request) {
    if (peer.isStopped() || !peer.isInitialized() || peer.isApplyingSnapshot()) {
      return;
    }
    catchUp = request;
    var commit = request.commit();
    Invariant.check(
        group.appendCommitted(commit.prevIndex(), commit.prevTerm(), commit.tail()),
        () ->
            "the Raft log of region %d has lost entries before %d"
                .formatted(group.id(), commit.prevIndex()));
    stopIfCaughtUp();
  }

  private void stopIfCaughtUp() {
    if (catchUp != null && !peer.isStopped() && source.isReadyFor(catchUp.commit())) {
      caughtUp = true;
      peer.transitionTo(new PeerLifecycle.Stopped());
      onApplyProgress();
    }
  }

  /// Hands a stopped source to its target once everything is applied.
  public void onApplyProgress() {
    var request = catchUp;
    if (!caughtUp || request == null) {
      return;
    }
    if (peer.isApplying()) {
      group.watchApplied();
      return;
    }
    catchUp = null;
    var state = services.localState(group.id()).orElseThrow();
    services.multiRaft().send(request.target(), new MergeMessage.SourceStopped(state));
  }

  private void onCommitted(MergeMessage.Committed committed) {
    peer.setRegion(committed.state().region());
    deps.splitChecker().invalidate();
    deps.heartbeat().invalidateSize();
    log.atInfo()
        .addKeyValue("region", group.id())
        .addKeyValue("source", committed.source().id())
        .addKeyValue("is_leader", group.isLeader())
        .addKeyValue("range", peer.region().range())
        .log("region merge committed");
    services.regions().claim(peer.region());
    deps.cleaner().onMerged(committed.source().id());
    publishAndResume(committed.index());
  }

  /// This source will never have a leader again. The local target still needs its data, and may
  /// have yet to reach the merge or even to be created by a split. So the source is destroyed only
  /// if that peer is past the merge or destroyed, or if PD says that this store has none.
  private void onMergedElsewhere(MergeMessage.MergedElsewhere merged) {
    var local = services.localState(merged.target());
    if (local.isEmpty()) {
      services
          .pd()
          .getRegionAsync(
              merged.target(),
              region -> peer.send(new MergeMessage.MergedTargetFromPd(merged.stamp(), region)));
    } else if (local.get().isTombstone() || local.get().mergedSources().contains(group.id())) {
      deps.lifecycle().destroy(peer.region());
    }
  }

  /// PD's view counts only if it is at least as new as the merge.
  private void onMergedTargetFromPd(MergeMessage.MergedTargetFromPd response) {
    var merged = new Epoch(response.stamp().confVer(), response.stamp().version());
    boolean hasNoLocalTarget =
        response
            .target()
            .filter(region -> !region.epoch().isOlderThan(merged))
            .filter(region -> region.peerOn(services.store()) == null)
            .isPresent();
    if (hasNoLocalTarget) {
      deps.lifecycle().destroy(peer.region());
    }
  }

  /// A snapshot has taken this target past the merges of `sources`, so their local peers are stale.
  public void onSnapshotCovered(List<Long> sources) {
    var merged = new MergeMessage.MergedElsewhere(group.id(), MessageEpoch.ZERO);
    sources.forEach(region -> services.multiRaft().send(region, merged));
  }
}
