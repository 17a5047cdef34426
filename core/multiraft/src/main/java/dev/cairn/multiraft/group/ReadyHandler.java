package dev.cairn.multiraft.group;

import dev.cairn.base.error.Invariant;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.ReceivedSnapshot;
import dev.cairn.raft.Message;
import dev.cairn.raft.RaftNode;
import dev.cairn.raft.Ready;
import dev.cairn.raft.log.Entry;
import dev.cairn.raft.log.SnapshotMeta;
import dev.cairn.raft.role.RoleKind;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Steps a group's Raft node and acts on its [Ready].
///
/// A leader's messages are sent at once. Entries and hard state go to the log writer, with the
/// messages that depend on them. Committed entries go to the apply worker. An output with a
/// snapshot is held, and the node is paused, until the snapshot's data is durable.
///
/// Thread: the group's poller.

final class ReadyHandler {
  /// Bounds the memory of deferred entries, and how long their apply holds up other groups.
  private static final long DEFERRED_BYTES_MAX = 512 << 10;

  /// Well below the lag at which a store stops reporting that it has caught up.
  private static final long DEFERRED_ENTRIES_MAX = 32;

  private final Group group;
  private final RaftNode node;
  private final RaftStateMachine<?, ?> stateMachine;
  private final LogPersister persister;
  private final GroupServices services;
  private final MessageAddresser addresser;
  private final LeasePromise promise;
  private final LeaseQuorum leaseQuorum;

  /// The files of the snapshot that the node is deciding on.
  private @Nullable ReceivedSnapshot offered;

  /// The output whose snapshot is being installed.
  private @Nullable Ready installing;

  ReadyHandler(
      Group group,
      RaftStateMachine<?, ?> stateMachine,
      LogPersister persister,
      GroupServices services) {
    this.group = group;
    this.node = group.node();
    this.stateMachine = stateMachine;
    this.persister = persister;
    this.services = services;
    this.promise = new LeasePromise(group, services.tick(), services.log().note(group.id()));
    this.leaseQuorum = new LeaseQuorum(group, stateMachine);
    this.addresser = new MessageAddresser(group, stateMachine, promise);
  }

  /// Whether the node receives messages and ticks.
  boolean isRunning() {
    return installing == null && !group.isHalted();
  }

  void step(GroupMessage.OfRaft message) {
    var snapshot = message.snapshot();
    if (!isRunning() || !stateMachine.admits(message) || promise.defers(message)) {
      discard(snapshot);
      return;
    }
    if (snapshot != null) {
      // The snapshot gets an output of its own, so that nothing else is held while it is installed.
      handleReady();
      if (!stateMachine.acceptsSnapshot(snapshot)) {
        discard(snapshot);
        return;
      }
    }
    addresser.remember(message.from());
    node.step(message.message());
    promise.onMessage(message);
    leaseQuorum.onMessage(message);
    if (snapshot != null) {
      offered = snapshot;
      handleReady();
      discard(offered);
      offered = null;
    }
  }

  void onLeaseRecorded(int leaseMillis) {
    promise.onRecorded(leaseMillis);
  }

  private void discard(@Nullable ReceivedSnapshot snapshot) {
    if (snapshot != null) {
      stateMachine.discardSnapshot(snapshot);
    }
  }

  /// Acts on all pending outputs of the node.
  void handleReady() {
    while (isRunning() && node.hasOutput()) {
      // Read before any message is sent, so that a lease never starts later than its round.
      long now = services.clock().monotonicNanos();
      handle(node.takeOutput(), now);
    }
    if (isRunning()) {
      // The reply that completes a quorum of promises may cause no output.
      leaseQuorum.report();
    }
  }

  private void handle(Ready output, long now) {
    output.transitions().forEach(stateMachine::onRoleChanged);
    leaseQuorum.onOutput(output, now);
    sendAll(output.messages());
    output.droppedReads().forEach(stateMachine::onReadIndexDropped);
    if (output.snapshot() != null) {
      installSnapshot(output.snapshot(), output);
      return;
    }
    // A follower's replies leave from the log writer.
    boolean onlyApplyWaits = node.role() == RoleKind.FOLLOWER && !node.hasPendingChange();
    persister.persist(output, addresser.addressAll(output.afterPersisted()), onlyApplyWaits);
    group.progress().setCommit(node.heardCommit());
    var committed = output.committed();
    if (!committed.isEmpty()) {
      apply(committed);
    }
    leaseQuorum.report();
    output.reads().forEach(read -> stateMachine.onReadIndexReady(read.id(), read.index()));
    output.snapshotsWanted().forEach(stateMachine::onSnapshotRequested);
  }

  private void apply(List<Entry> committed) {
    var task = services.backlog().counted(committed, stateMachine.onCommitted(committed));
    boolean isBacklogLarge = services.backlog().bytes() > DEFERRED_BYTES_MAX;
    if (isBacklogLarge) {
      services.worker().expediteAll();
    }
    if (!isBacklogLarge && mayDeferApply(committed)) {
      services.worker().defer(group.id(), task);
    } else {
      services.worker().enqueue(group.id(), task);
    }
    group.log().releaseThrough(Math.min(group.applied(), node.replicatedToPipelinedPeers()));
  }

  private boolean mayDeferApply(List<Entry> committed) {
    if (group.isLeader()
        || group.progress().isWatched()
        || committed.getLast().index() - group.applied() > DEFERRED_ENTRIES_MAX) {
      return false;
    }
    for (var entry : committed) {
      if (!stateMachine.isDeferrable(entry)) {
        return false;
      }
    }
    return true;
  }

  private void sendAll(List<Message> messages) {
    for (var message : messages) {
      var addressed = addresser.address(message);
      if (addressed != null) {
        services.transport().send(addressed);
      }
    }
  }

  void onPersisted(long output) {
    persister.onPersisted(output);
    if (output != LogPersister.NO_OUTPUT) {
      node.onPersisted(output);
    }
  }

  /// Passes a new applied index on to the node and the state machine.
  void observeApplied() {
    long index = installing == null ? group.progress().observe() : 0;
    if (index != 0) {
      onApplied(index);
    }
  }

  private void onApplied(long index) {
    node.onApplied(index);
    stateMachine.onAppliedIndexAdvanced(index);
  }

  private void installSnapshot(SnapshotMeta meta, Ready output) {
    var files = Invariant.present(offered, "files of the snapshot to install");
    offered = null;
    installing = output;
    services.worker().submit(group.id(), stateMachine.installSnapshot(meta, files));
  }

  /// The snapshot's data is durable, so the log may be reset and the leader answered.
  void onSnapshotInstalled(SnapshotMeta meta) {
    var output = Invariant.present(installing, "output of the installed snapshot");
    installing = null;
    group.progress().observeSnapshot(meta.index());
    persister.persistSnapshot(meta, output, addresser.addressAll(output.afterPersisted()));
    stateMachine.onSnapshotInstalled(meta);
    onApplied(meta.index());
  }
}
