package dev.cairn.store.peer;

import dev.cairn.base.error.Invariant;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.multiraft.apply.ApplyTask;
import dev.cairn.multiraft.group.Group;
import dev.cairn.multiraft.group.GroupInbox;
import dev.cairn.multiraft.group.Lease;
import dev.cairn.multiraft.transport.MessageEpoch;
import dev.cairn.store.message.ApplyResult;
import dev.cairn.store.message.PeerMessage;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The state of this store's peer of a Region, which the operation handlers share. Request threads
/// see it as a [ReadDelegate], which is replaced by [#publish].
///
/// Thread: the peer's poller, except where a method says otherwise.

public final class LocalPeer {
  private final Group group;
  private final GroupInbox<PeerMessage, ApplyResult> inbox;
  private final PeerServices services;
  private final RegionApplier applier;
  private final Consumer<RegionError> onStop;
  private final Lease lease;
  private PeerLifecycle lifecycle = new PeerLifecycle.Running();
  private Region region;
  private boolean initialized;
  private long mergeTarget;
  private long submittedIndex;
  private ReadDelegate.DataHandle data;
  private ReadDelegate delegate;

  /// An uninitialized peer has an empty Region and waits for a snapshot.
  ///
  /// @param onStop fails all pending requests, the reads with the given error
  public LocalPeer(
      Group group,
      GroupInbox<PeerMessage, ApplyResult> inbox,
      PeerServices services,
      RegionApplier applier,
      boolean initialized,
      Consumer<RegionError> onStop) {
    this.group = group;
    this.inbox = inbox;
    this.services = services;
    this.applier = applier;
    this.onStop = onStop;
    this.lease = new Lease(services.raftstore().raftStoreMaxLeaderLease().toNanos());
    this.region = applier.region();
    this.initialized = initialized;
    this.data = newData();
    this.delegate = new ReadDelegate(region, currentRole(0, null), data);
  }

  /// Any thread.
  public Group group() {
    return group;
  }

  /// Any thread.
  public PeerServices services() {
    return services;
  }

  /// For use inside tasks that run on the apply worker.
  public RegionApplier applier() {
    return applier;
  }

  public Lease lease() {
    return lease;
  }

  /// Queues a message for this peer. Any thread.
  public void send(PeerMessage message) {
    inbox.send(message);
  }

  // Region

  /// The Region as the poller knows it; the apply worker may be ahead.
  public Region region() {
    return region;
  }

  /// Takes effect for requests with the next [#publish].
  public void setRegion(Region changed) {
    region = changed;
  }

  /// The Region's epoch and the store's disk usage, for outgoing messages.
  public MessageEpoch stamp() {
    var epoch = region.epoch();
    return new MessageEpoch(epoch.confVer(), epoch.version(), services.disk().localUsage());
  }

  /// Whether the peer has data; otherwise it waits for a snapshot or a split.
  public boolean isInitialized() {
    return initialized;
  }

  /// Records that a snapshot of `installed` has replaced the data.
  public void initialize(Region installed) {
    region = installed;
    initialized = true;
    data = newData();
  }

  /// Whether a conf change that removes this peer is applied. The peer stays until a quorum of the
  /// others knows that, because until then they may need its vote and its log.
  public boolean isRemoved() {
    return initialized && region.peer(group.self().id()) == null;
  }

  /// Whether this Region is being merged into another one.
  public boolean isMergeSource() {
    return mergeTarget != 0;
  }

  /// Sets the id of the Region that this one is being merged into; 0 for none.
  public void setMergeTarget(long target) {
    mergeTarget = target;
  }

  // Lifecycle

  public PeerLifecycle lifecycle() {
    return lifecycle;
  }

  /// Changes the lifecycle state. A final state also ends all reads, writes and Raft activity.
  public void transitionTo(PeerLifecycle next) {
    Invariant.check(
        lifecycle.allows(next),
        () -> "peer of region %d cannot go from %s to %s".formatted(group.id(), lifecycle, next));
    lifecycle = next;
    if (next.isStopped()) {
      disableReads();
      group.halt();
      // An uninitialized peer is merely stopped only to be replaced by the peer of a split.
      boolean isReplaced = !initialized && next instanceof PeerLifecycle.Stopped;
      long id = group.id();
      onStop.accept(
          isReplaced ? new RegionError.NotInitialized(id) : new RegionError.RegionNotFound(id));
    }
  }

  public boolean isStopped() {
    return lifecycle.isStopped();
  }

  public boolean isApplyingSnapshot() {
    return lifecycle instanceof PeerLifecycle.ApplyingSnapshot;
  }

  // Apply

  /// Returns the task that applies these committed entries.
  public ApplyTask applyTask(List<RegionApplier.Work> works) {
    submittedIndex = works.getLast().entry().index();
    return context -> applier.apply(works, context);
  }

  /// Whether committed entries are still to be applied. One of them may change the Region's range.
  public boolean isApplying() {
    return group.applied() < submittedIndex;
  }

  /// Records that the entries still to be applied never will be.
  public void abandonApply() {
    submittedIndex = 0;
  }

  /// Counts the entry at `index`, on which apply paused, as applied, and continues after it. Other
  /// peers can learn of its commit only from now on.
  public void resumeApply(long index) {
    group.reportApplied(index);
    group.submitApply(applier::resume);
  }

  // Requests

  /// Returns why a request that was validated under epoch `version` cannot be proposed, or null.
  public @Nullable RegionError checkProposal(long version) {
    if (isStopped()) {
      return new RegionError.RegionNotFound(region.id());
    }
    if (!group.isLeader()) {
      return new RegionError.NotLeader(region.id(), delegate.role().leader());
    }
    return version == region.epoch().version()
        ? delegate.checkNotMerging()
        : new RegionError.EpochNotMatch(services.regions().withNeighbors(region));
  }

  /// The read delegate that was published last.
  public ReadDelegate delegate() {
    return delegate;
  }

  /// Makes the current state visible to request threads.
  public void publish() {
    if (!isStopped()) {
      delegate =
          new ReadDelegate(region, currentRole(group.term(), region.peer(group.leader())), data);
      services.regions().put(delegate);
    }
  }

  /// Fails the reads in progress. Reads that start after the next [#publish] are served.
  public void invalidateReads() {
    data.invalidate();
    data = newData();
  }

  /// Fails the reads in progress and all later ones, until [#initialize].
  public void disableReads() {
    data.invalidate();
    lease.expire();
  }

  private ReadDelegate.PeerRole currentRole(long term, @Nullable Peer leader) {
    var self = region.peer(group.self().id());
    var known =
        self != null ? self : new Peer(group.self().id(), group.self().store(), Peer.Role.LEARNER);
    return new ReadDelegate.PeerRole(known, term, leader, initialized, mergeTarget);
  }

  private ReadDelegate.DataHandle newData() {
    return new ReadDelegate.DataHandle(
            services.engine(), lease, group::applied, services.safePoints()::get)
        .trackedIf(services.writeTrackers()::overlaps);
  }
}
